package dev.eventreceipts.bench;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;

/** The shares of duplicates and of unknown schema versions in a burst of CloudEvents. All other events are new. */
record Mix(String name, int percentDuplicates, int percentRejected) {

    static final Mix ALL_NEW = new Mix("all new", 0, 0);
    static final List<Mix> ALL = List.of(
            ALL_NEW, new Mix("1 % rejected", 5, 1), new Mix("30 % rejected", 5, 30), new Mix("duplicates", 100, 0));

    /**
     * Creates the requests of a burst, in random order.
     *
     * @param recorded the events that the duplicates repeat
     */
    List<Webhook> createRequests(String path, int count, List<Webhook> recorded) {
        List<Webhook> requests = new ArrayList<>();
        for (int i = 0; i < count * percentDuplicates / 100; i++) {
            requests.add(Webhook.createCloudEvent(
                    path, recorded.get(i % recorded.size()).eventId(), 1, 200));
        }
        for (int i = 0; i < count * percentRejected / 100; i++) {
            requests.add(Webhook.createCloudEvent(path, UUID.randomUUID().toString(), 3, 422));
        }
        while (requests.size() < count) {
            requests.add(Webhook.createCloudEvent(path, UUID.randomUUID().toString(), 1, 201));
        }
        Collections.shuffle(requests);
        return requests;
    }
}
