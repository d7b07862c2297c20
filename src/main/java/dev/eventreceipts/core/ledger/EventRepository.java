package dev.eventreceipts.core.ledger;

import dev.eventreceipts.support.web.Position;
import dev.eventreceipts.support.web.Search;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import org.springframework.data.jpa.repository.JpaSpecificationExecutor;
import org.springframework.data.jpa.repository.Query;
import org.springframework.data.repository.Repository;

/** Reads recorded events. Their data is loaded only if a query asks for the attribute {@code content}. */
public interface EventRepository extends Repository<RecordedEvent, UUID>, JpaSpecificationExecutor<RecordedEvent> {

    /**
     * Skips {@code offset} events after the given primary key, and returns the key of the next one; empty if there is
     * none.
     */
    @Query("select e.id from RecordedEvent e where e.id > ?1 order by e.id limit 1 offset ?2")
    Optional<UUID> findKeyAfter(UUID key, int offset);

    /** Like {@link #findKeyAfter}, for the arrival times of {@link #searchReplayed}. */
    @Query("select e.arrivedAt from RecordedEvent e where e.arrivedAt > ?1 order by e.arrivedAt limit 1 offset ?2")
    Optional<Instant> findArrivalOfReplayedAfter(Instant time, int rows);

    /** The events that a replay has recorded, by the time of their first delivery. */
    default Search<RecordedEvent> searchReplayed() {
        return new Search<>(this, "arrivedAt", event -> new Position(event.arrivedAt(), event.eventKey()));
    }

    /** All events, by their keys, which begin with the time at which they were recorded. */
    default Search<RecordedEvent> search() {
        return new Search<>(this, null, event -> new Position(event.storedAt(), event.eventKey()));
    }
}
