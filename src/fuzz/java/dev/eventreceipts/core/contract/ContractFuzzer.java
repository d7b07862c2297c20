package dev.eventreceipts.core.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.eventreceipts.Corpus;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.schema.InvalidContractException;
import dev.eventreceipts.core.schema.JsonValues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Any text is either rejected with a message, or is a contract that gives verdicts and can be written again. */
public final class ContractFuzzer {

    private static final ValidEvent EVENT = EventFuzzer.READER
            .read(Corpus.toRequest(EventFuzzer.STRUCTURED.getBytes(UTF_8)))
            .events()
            .get(0)
            .event();

    private ContractFuzzer() {}

    public static void fuzzerInitialize() throws IOException {
        Corpus.seed(
                "contracts",
                List.of(
                        EventFuzzer.CONTRACT,
                        Files.readString(
                                Path.of("src/main/resources/dev/eventreceipts/core/revision/orders-projection.yaml")),
                        """
                        { id: &a a, types: [!!str 1], result-version: 0x1, accepts: [{ version: 2 }], reads: [
                          { field: a, type: object, default: { b: !!binary AA==, c: [.inf, 1e9, !!float 1, 0o7] } }] }"""));
    }

    public static void fuzzerTestOneInput(byte[] input) {
        ConsumerContract contract;
        try {
            contract = new ContractYaml("", new String(input, UTF_8))
                    .read(location -> EventFuzzer.SCHEMAS.getOrDefault(location, "{}"));
        } catch (InvalidContractException e) { // results in a 400
            return;
        }
        contract.toYaml();
        if (contract.verdict(EVENT) instanceof Verdict.Accepted accepted) {
            JsonValues.sameContent(accepted.projection(), "{}");
        }
    }
}
