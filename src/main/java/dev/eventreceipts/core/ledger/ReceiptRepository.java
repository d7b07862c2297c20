package dev.eventreceipts.core.ledger;

import dev.eventreceipts.support.web.Position;
import dev.eventreceipts.support.web.Search;
import java.util.Optional;
import java.util.UUID;
import org.springframework.data.jpa.repository.EntityGraph;
import org.springframework.data.jpa.repository.JpaSpecificationExecutor;
import org.springframework.data.repository.Repository;

/** The JPA repository of receipts. It only reads; {@link Ledger} writes them. */
public interface ReceiptRepository extends Repository<StoredReceipt, UUID>, JpaSpecificationExecutor<StoredReceipt> {

    /** A receipt with its event and that event's data. */
    @EntityGraph(attributePaths = {"event", "event.content"})
    Optional<StoredReceipt> findById(UUID id);

    /** All receipts, by the time of their recording. */
    default Search<StoredReceipt> search() {
        return new Search<>(this, "recordedAt", receipt -> new Position(receipt.recordedAt(), receipt.id()));
    }
}
