package dev.eventreceipts.core.ledger;

import dev.eventreceipts.support.query.Search;
import dev.eventreceipts.support.query.SearchRepository;
import java.util.UUID;
import org.springframework.data.repository.Repository;

/** Reads recorded events. Their data is loaded only if a query asks for the attribute {@code content}. */
public interface EventRepository extends Repository<RecordedEvent, UUID>, SearchRepository<RecordedEvent> {

    /** The events that a replay has recorded, by the time of their first delivery. */
    default Search<RecordedEvent> searchReplayed() {
        return new Search<>(this, "arrivedAt", RecordedEvent::eventKey);
    }

    /** All events, by their keys, which begin with the time at which they were recorded. */
    default Search<RecordedEvent> search() {
        return new Search<>(this, "receivedAt", RecordedEvent::eventKey).sortedById();
    }
}
