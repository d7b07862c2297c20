package dev.eventreceipts.ledger;

import dev.eventreceipts.cloudevent.Delivery;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.stereotype.Component;

/**
 * RejectionLimits the space that rejections take, in all and for each producer. It counts in memory, so deliveries need
 * no query. {@link RejectionMaintenance} corrects the counts every minute, which brings in what other receivers have
 * kept.
 */
@Component
public class RejectionQuota {

    /** The name of the account that counts all rejections. Every other account is named after its producer. */
    static final String TOTAL = "";

    /** About how many bytes a row and its index entries take beside the input. */
    private static final long ROW_OVERHEAD = 2_048;

    private final RejectionLimits limits;
    private final Map<String, Long> usedBytes = new ConcurrentHashMap<>(Map.of(TOTAL, 0L));

    RejectionQuota(RejectionLimits limits) {
        this.limits = limits;
    }

    /** How full the fullest account is, from 0 to 100. */
    public long percentTaken() {
        return usedBytes.keySet().stream()
                .mapToLong(account -> used(account) < limit(account) ? 100 * used(account) / limit(account) : 100)
                .max()
                .orElse(0);
    }

    static long sizeOf(Delivery input) {
        return ROW_OVERHEAD + input.size();
    }

    /** Takes space for an input that a producer has delivered. Returns false if there is none. */
    boolean takeForDelivery(Delivery input) {
        return take(input, 1);
    }

    /** Replays leave half of the space to deliveries, whose inputs are stored nowhere else. */
    boolean takeForReplay(Delivery input) {
        return take(input, 0.5);
    }

    /** Replaces the counts. Rejections without a producer are under the name {@link #TOTAL}. */
    void reset(Map<String, Long> bytesByProducer) {
        usedBytes.keySet().removeIf(account -> !account.equals(TOTAL) && !bytesByProducer.containsKey(account));
        bytesByProducer.forEach((producer, bytes) -> {
            if (!producer.equals(TOTAL)) {
                usedBytes.put(producer, bytes);
            }
        });
        usedBytes.put(
                TOTAL,
                bytesByProducer.values().stream().mapToLong(Long::longValue).sum());
    }

    /** The names of all accounts, {@link #TOTAL} last. */
    List<String> accounts() {
        return usedBytes.keySet().stream().sorted(Comparator.reverseOrder()).toList();
    }

    /** How many bytes must go until a tenth of the account's limit is free. Not positive if that much is free. */
    long excess(String account) {
        return used(account) - limit(account) / 10 * 9;
    }

    private boolean take(Delivery input, double usableShare) {
        List<String> accounts = input.producer() == null ? List.of(TOTAL) : List.of(TOTAL, input.producer());
        long size = sizeOf(input);
        boolean fits = accounts.stream().allMatch(account -> used(account) + size <= usableShare * limit(account));
        if (fits) {
            accounts.forEach(account -> usedBytes.merge(account, size, Long::sum));
        }
        return fits;
    }

    private long used(String account) {
        return usedBytes.getOrDefault(account, 0L);
    }

    private long limit(String account) {
        return (account.equals(TOTAL) ? limits.maxSize() : limits.maxSizePerProducer()).toBytes();
    }
}
