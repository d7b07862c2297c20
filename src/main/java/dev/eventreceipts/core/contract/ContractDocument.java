package dev.eventreceipts.core.contract;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.eventreceipts.core.schema.InvalidContractException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One YAML document of a contract file, with the keys as they are written. {@code contract.schema.json} describes them.
 *
 * @param resultVersion absent for 1
 * @param versions a short form of {@code accepts}, as a listener writes it
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
record ContractDocument(
        String id,
        List<String> from,
        List<String> types,
        List<Condition> when,
        @Nullable Integer resultVersion,
        @Nullable List<AcceptedVersion> accepts,
        @Nullable List<String> versions,
        @JsonInclude List<Field> reads,
        @Nullable Ordering order,
        @Nullable String deliverTo) {

    static ContractDocument of(ConsumerContract contract, ContractPart part) {
        return new ContractDocument(
                contract.id(),
                contract.from(),
                part.types(),
                part.when(),
                contract.resultVersion(),
                part.accepts(),
                null,
                part.reads(),
                contract.order(),
                contract.deliverTo());
    }

    /**
     * Converts this document to a contract with one part.
     *
     * @throws InvalidContractException if the document is incomplete or contradicts itself
     */
    ConsumerContract toContract() {
        ContractChecks.name("/id", id);
        ContractChecks.require(ConsumerContract.ID.matcher(id).matches(), "/id", ConsumerContract.ID_RULE);
        var part = new ContractPart(types, when, listVersions(), reads, null, false);
        return new ConsumerContract(
                id, from, Objects.requireNonNullElse(resultVersion, 1), order, deliverTo, List.of(part));
    }

    private List<AcceptedVersion> listVersions() {
        ContractChecks.require(
                accepts == null || versions == null, "/versions", "is a short form of accepts. Write only one of them");
        ContractChecks.require(
                !List.of().equals(accepts) && !List.of().equals(versions),
                "/accepts",
                "must list at least one schema version: [{ version: 1 }]");

        return accepts != null ? accepts : AcceptedVersion.fromNames(ContractChecks.copyOf("/versions", versions));
    }

    /**
     * @throws InvalidContractException with a location in the later document, unless both can be parts of one contract
     */
    static void checkTogether(ConsumerContract earlier, ConsumerContract later) {
        ContractChecks.require(
                later.id().equals(earlier.id()),
                "/id",
                "must be %s, as in the first document. Give another consumer a file of its own"
                        .formatted(earlier.id()));
        requireSame("/from", Set.copyOf(earlier.from()), Set.copyOf(later.from()));
        requireSame("/order", earlier.order(), later.order());
        requireSame("/deliver-to", earlier.deliverTo(), later.deliverTo());
        requireSame("/result-version", earlier.resultVersion(), later.resultVersion());
        ContractPart one = earlier.parts().getFirst();
        ContractPart other = later.parts().getFirst();
        if (earlier.overlaps(later)) {
            throw new InvalidContractException(
                    "/types",
                    "%s overlap with %s of an earlier document. Give the documents different types or versions; a different when or dataschema is not enough"
                            .formatted(other.describeEvents(), one.describeEvents()));
        }
        earlier.findForgottenWhen(later).ifPresent(problem -> {
            throw new InvalidContractException("/when", problem);
        });
        Ordering order = later.order();
        ContractChecks.require(
                order == null || order.findKeyReadByOnlyOne(one, other).isEmpty(),
                "/order/key",
                "names a field that only some documents read. Add the field to the reads of each document");
    }

    private static void requireSame(String location, @Nullable Object earlier, @Nullable Object later) {
        ContractChecks.require(
                Objects.equals(earlier, later),
                location,
                "must be the same in all documents of a file, because they are one consumer. Repeat it in each document");
    }
}
