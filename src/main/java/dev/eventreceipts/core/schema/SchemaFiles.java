package dev.eventreceipts.core.schema;

import java.util.Map;
import java.util.TreeMap;
import org.springframework.util.StringUtils;

/** The only files that a contract and its schemas can refer to: those of a directory, or those of a revision. */
@FunctionalInterface
public interface SchemaFiles {

    /**
     * Returns the text of a file that a contract names.
     *
     * @param path relative to the directory of the contracts
     * @throws InvalidContractException if there is no such file
     */
    String text(String path);

    /** The files that a {@code $ref} can find, by their paths. */
    default Map<String, SchemaFile> byPath() {
        return Map.of();
    }

    /** @param texts the text of each file, by its path */
    static SchemaFiles of(Map<String, String> texts) {
        return of(texts, MemoryBudget.unlimited());
    }

    /** @param memory what all of these files together may use when they are parsed */
    static SchemaFiles of(Map<String, String> texts, MemoryBudget memory) {
        return combine(Map.of(), texts, memory);
    }

    /** Returns these files together with others, which replace those that have the same path. */
    default SchemaFiles with(Map<String, String> texts) {
        return combine(byPath(), texts, MemoryBudget.unlimited());
    }

    private static SchemaFiles combine(
            Map<String, SchemaFile> existing, Map<String, String> texts, MemoryBudget memory) {
        Map<String, SchemaFile> files = new TreeMap<>(existing);
        texts.forEach((name, text) -> {
            String path = StringUtils.cleanPath(name);
            files.put(path, new SchemaFile(path, text, memory));
        });
        return new SchemaFiles() {
            @Override
            public String text(String path) {
                SchemaFile file = files.get(StringUtils.cleanPath(path));
                if (file == null) {
                    throw new InvalidContractException(
                            "",
                            "must be the relative path of a file in the directory of the contracts: .json, .avsc, or"
                                    + " in a subdirectory .yaml. The file " + SchemaFile.REQUIREMENTS);
                }
                return file.text();
            }

            @Override
            public Map<String, SchemaFile> byPath() {
                return files;
            }
        };
    }
}
