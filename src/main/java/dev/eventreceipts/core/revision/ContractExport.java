package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractYaml;
import dev.eventreceipts.core.schema.InvalidContractException;
import dev.eventreceipts.core.schema.ParsingBudget;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.util.StringUtils;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.json.JsonMapper;

/**
 * All contracts of a release, as the test kit writes them for {@code POST /contracts/check}. They are one JSON file, so
 * that each export replaces the previous one completely, and no instance loads it as a contract file.
 *
 * <p>The next release writes what the running one reads, so the format must stay compatible.
 *
 * @param listeners the contract of each listener, in YAML
 * @param files the text of each contract file and of the schemas that it needs, by the path in its directory
 */
public record ContractExport(List<String> listeners, Map<String, String> files) {

    public static final String FILE_NAME = "event-receipts-export.json";

    /** The limit on tokens keeps an export to about as many files as an archive may have. */
    private static final JsonMapper MAPPER = new JsonMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxTokenCount(2L * DirectoryArchive.MAX_ENTRIES)
                    .build())
            .build());

    public ContractExport {
        listeners = List.copyOf(listeners);
        files = new TreeMap<>(Map.copyOf(files));
    }

    static ContractExport of(Collection<Declaration> listeners, Collection<Declaration> contractFiles) {
        Map<String, String> files = new TreeMap<>();
        for (Declaration file : contractFiles) {
            files.put(Path.of(file.origin()).getFileName().toString(), file.text());
            file.contract().schemas().forEach((path, schema) -> files.put(StringUtils.cleanPath(path), schema));
        }
        return new ContractExport(listeners.stream().map(Declaration::text).toList(), files);
    }

    /** @throws InvalidContractException if the text is not an export */
    static ContractExport parse(String json) {
        try {
            ContractExport export = MAPPER.readValue(json, ContractExport.class);
            if (export == null) {
                throw damaged();
            }
            return export;
        } catch (JacksonException _) {
            throw damaged();
        }
    }

    private static InvalidContractException damaged() {
        return new InvalidContractException(
                FILE_NAME, "it is damaged, or has too many files. Write it again with ContractExporter");
    }

    public String toJson() {
        return MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(this);
    }

    /** @throws InvalidContractException if this instance cannot read a listener's contract */
    List<Declaration> readListeners(ParsingBudget budget) {
        return listeners.stream().map(text -> readListener(text, budget)).toList();
    }

    private static Declaration readListener(String text, ParsingBudget budget) {
        try {
            ConsumerContract contract = ContractYaml.readListener(text, budget);
            return new Declaration(contract, text, "the listener " + contract.id(), true);
        } catch (InvalidContractException e) {
            throw new InvalidContractException("A listener in " + FILE_NAME + ", " + e.location(), e.problem());
        }
    }
}
