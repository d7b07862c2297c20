package dev.eventreceipts.core.contract;

import dev.eventreceipts.core.schema.InvalidContractException;
import java.util.List;

/**
 * Refuses a contract whose new version lacks a check that an older version has, because a version inherits nothing.
 * This applies only where a contract is declared, so that stored revisions still load.
 */
final class ForgottenChecks {

    private ForgottenChecks() {}

    /** @throws InvalidContractException with a location that begins with the index of a document */
    static void requireNone(List<ContractPart> parts) {
        for (int older = 0; older < parts.size(); older++) {
            ContractPart other = parts.get(older);
            boolean hasChecks =
                    !other.when().isEmpty() || other.accepts().stream().anyMatch(each -> each.schema() != null);
            for (int newer = 0; hasChecks && newer < parts.size(); newer++) {
                String location = "/" + newer + "/when";
                parts.get(newer).findWhenForgottenSince(other).ifPresent(problem -> {
                    throw new InvalidContractException(location, problem);
                });
                requireSchemas(parts, older, newer);
            }
        }
    }

    private static void requireSchemas(List<ContractPart> parts, int older, int newer) {
        ContractPart part = parts.get(newer);
        ContractPart other = parts.get(older);
        boolean hasNewerType = older != newer && part.hasNewerTypeThan(other);
        boolean hasSameType = part.types().stream().anyMatch(other::subscribesTo)
                || other.types().stream().anyMatch(part::subscribesTo);
        for (int i = 0;
                (hasNewerType || hasSameType) && i < part.acceptedVersions().size();
                i++) {
            AcceptedVersion version = part.acceptedVersions().get(i);
            for (int j = 0; version.schema() == null && j < other.accepts().size(); j++) {
                AcceptedVersion checked = other.accepts().get(j);
                boolean isListedLater = older == newer ? j < i : older < newer;
                boolean isNewer = version.hasNumber() && checked.hasNumber()
                        ? checked.version() < version.version()
                        : isListedLater;
                if (checked.schema() != null && (hasNewerType || isNewer)) {
                    throw new InvalidContractException(
                            "/%s/accepts/%s/schema".formatted(newer, i),
                            ("is missing for version %s of %s, although an older version has one. Add schema: %s to its"
                                            + " entry in accepts if that still fits, or name another file. A file with"
                                            + " {} accepts all data")
                                    .formatted(
                                            version.label(),
                                            part.types(),
                                            checked.schema().location()));
                }
            }
        }
    }
}
