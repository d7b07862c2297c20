package dev.eventreceipts;

import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Looks receipts up, and erases personal data. The library adds this bean to your application, and any bean may inject
 * it, also an {@link EventHandler}.
 *
 * <p>Call it once the application's beans exist: in a handler, a controller or an {@code ApplicationRunner}, but not in
 * a constructor. A lookup joins the caller's transaction if there is one, and throws Spring's
 * {@code DataAccessException} if the database fails. Receipts that retention has removed are not found. Neither are
 * those of events that a consumer has filtered with {@code when}, until a replay delivers them. Once the data of an
 * event have expired or were erased, its receipts have an empty projection.
 */
public interface EventReceipts {

    /**
     * Finds one receipt.
     *
     * @param id from {@link Receipt#id()}, or from the response to a delivery
     * @return empty if there is no such receipt
     */
    Optional<Receipt> findById(UUID id);

    /**
     * Finds the receipts of an event.
     *
     * @param source the event's {@code source}, compared exactly
     * @param eventId the event's {@code id}, compared exactly
     * @return a receipt for each consumer that has accepted the event, ordered by consumer; empty if none has
     */
    List<Receipt> findByEvent(String source, String eventId);

    /**
     * Starts to erase personal data in the background. This joins the caller's transaction if there is one, and the
     * erasure begins after its commit. So a listener can erase the customer of the event that it handles.
     *
     * <p>Events that match and were not delivered yet are never delivered. The audit log says so, with the reason.
     *
     * @param reason why, for the audit log
     * @return the id for {@link #findErasure}
     * @throws IllegalArgumentException if the reason is blank
     */
    UUID erase(Erasure.Scope scope, String reason);

    /** Tells what {@link #erase} would remove, and changes nothing. */
    Erasure.Preview previewErasure(Erasure.Scope scope);

    /**
     * Finds an erasure and its progress.
     *
     * @return empty if there is no such erasure, or the transaction that has started it is not committed yet
     */
    Optional<Erasure> findErasure(UUID id);
}
