package dev.eventreceipts.core.schema;

import java.util.List;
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

    /** The paths of the files that exist, but do not meet the {@link SchemaFile#REQUIREMENTS}. */
    default List<String> unreadable() {
        return List.of();
    }

    /** What parsing and compiling these files may cost. */
    default ParsingBudget budget() {
        return ParsingBudget.UNLIMITED;
    }

    /** @param texts the text of each file, by its path */
    static SchemaFiles of(Map<String, String> texts) {
        return of(texts, List.of(), ParsingBudget.UNLIMITED);
    }

    static SchemaFiles of(Map<String, String> texts, List<String> unreadable, ParsingBudget budget) {
        return combine(Map.of(), texts, unreadable, budget);
    }

    /** Returns these files together with others, which replace those that have the same path. */
    default SchemaFiles with(Map<String, String> texts, ParsingBudget budget) {
        return combine(byPath(), texts, unreadable(), budget);
    }

    private static SchemaFiles combine(
            Map<String, SchemaFile> existing,
            Map<String, String> texts,
            List<String> unreadable,
            ParsingBudget budget) {
        Map<String, SchemaFile> files = new TreeMap<>(existing);
        texts.forEach((name, text) -> {
            String path = StringUtils.cleanPath(name);
            files.put(path, new SchemaFile(path, text, budget));
        });
        record InMemory(Map<String, SchemaFile> byPath, List<String> unreadable, ParsingBudget budget)
                implements SchemaFiles {
            @Override
            public String text(String path) {
                SchemaFile file = byPath.get(StringUtils.cleanPath(path));
                if (file == null) {
                    throw new InvalidContractException(
                            "",
                            "must be the relative path of a file in the directory of the contracts: .json, .avsc, or"
                                    + " in a subdirectory .yaml. The file " + SchemaFile.REQUIREMENTS);
                }
                return file.text();
            }
        }
        return new InMemory(files, unreadable, budget);
    }
}
