package dev.eventreceipts.operations.search;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.eventreceipts.core.contract.AcceptedVersion;
import dev.eventreceipts.core.contract.Condition;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractPart;
import dev.eventreceipts.core.contract.Field;
import dev.eventreceipts.core.contract.Ordering;
import dev.eventreceipts.outbound.outbox.KeyRenewer.Renewal;
import dev.eventreceipts.outbound.outbox.PauseService.Pause;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one consumer accepts and reads. If its file has several documents, or its listener has several methods, their
 * conditions, versions and fields are in {@code parts}.
 *
 * @param id the consumer's id, part of every receipt's key
 * @param from the producers that it subscribes to; empty for all
 * @param types the event types that it subscribes to; one that ends in {@code *} is a prefix
 * @param when the conditions that an event must meet to be read and delivered; any other event is <em>filtered</em>: it
 *     gets a receipt, but is not delivered
 * @param resultVersion the version of the projection (the values that the consumer reads), at least 1
 * @param accepts the schema versions that it lists; absent for version 1
 * @param reads the fields that it reads, in the order of the projection
 * @param order how events with the same key, such as a customer's id, are ordered for delivery; absent if they may
 *     overtake each other
 * @param deliverTo the name of the target that gets each recorded event; absent if there is none
 * @param parts each document or method; absent if there is only one
 * @param pause absent unless the consumer is paused
 * @param renewal absent unless the consumer waits for the ordering keys of a changed contract
 */
@Schema(name = "ConsumerContract")
@JsonInclude(JsonInclude.Include.NON_NULL)
record ConsumerView(
        String id,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> from,
        List<String> types,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Condition> when,
        int resultVersion,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<AcceptedVersion> accepts,
        List<Field> reads,
        @Nullable Ordering order,
        @Nullable String deliverTo,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<ContractPart> parts,
        @Nullable Pause pause,
        @Nullable Renewal renewal) {

    static ConsumerView of(ConsumerContract contract, @Nullable Pause pause, @Nullable Renewal renewal) {
        boolean isSingle = contract.parts().size() == 1;
        ContractPart first = contract.parts().getFirst();
        return new ConsumerView(
                contract.id(),
                contract.from(),
                contract.types(),
                isSingle ? first.when() : List.of(),
                contract.resultVersion(),
                isSingle ? first.accepts() : contract.acceptedVersions(),
                isSingle ? first.reads() : List.of(),
                contract.order(),
                contract.deliverTo(),
                isSingle ? List.of() : contract.parts(),
                pause,
                renewal);
    }
}
