package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractYaml;
import dev.eventreceipts.core.contract.InvalidContractException;
import dev.eventreceipts.core.producer.ProducerRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The contract files of a directory, and the schemas that they may name, as they were at one moment.
 *
 * @param texts by file; empty if a file cannot be read
 */
record DirectoryContent(Path directory, Map<Path, Optional<String>> texts) {

    /** Reads the contracts in a directory, and the schemas in it and one level below. */
    static DirectoryContent read(Path directory) {
        Map<Path, Optional<String>> texts = new TreeMap<>();
        for (Path file : list(directory)) {
            if (Files.isDirectory(file)) {
                list(file).stream().filter(each -> !isContract(each)).forEach(each -> texts.put(each, readText(each)));
            } else {
                texts.put(file, readText(file));
            }
        }
        return new DirectoryContent(directory, texts);
    }

    /**
     * The directories, contracts and schemas in a directory; empty if it cannot be read. Hidden files are left out:
     * those of editors, and those behind the links of a Kubernetes ConfigMap.
     */
    private static List<Path> list(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> !file.getFileName().toString().startsWith("."))
                    .filter(file -> Files.isDirectory(file)
                            || (file.toString().matches(".*\\.(ya?ml|json|avsc)") && Files.isRegularFile(file)))
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of();
        }
    }

    /** The text of a file; empty if it cannot be read. */
    private static Optional<String> readText(Path file) {
        try {
            return Optional.of(Files.readString(file));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static boolean isContract(Path file) {
        return file.toString().matches(".*\\.ya?ml");
    }

    /**
     * All contracts, in the order of their files' names.
     *
     * @throws InvalidContractException if one is invalid, or if there is none
     */
    List<Declaration> declarations(ProducerRegistry producers) {
        List<Declaration> declarations = new ArrayList<>();
        Set<String> ids = new HashSet<>();
        for (Path file : contractFiles()) {
            var yaml = new ContractYaml(file.toString(), text(file));
            ConsumerContract contract = parse(yaml, producers);
            if (!ids.add(contract.id())) {
                throw yaml.invalid("/id", contract.id() + " is already used in another file");
            }
            declarations.add(new Declaration(contract, text(file), file.toString()));
        }
        if (declarations.isEmpty()) {
            throw new InvalidContractException(directory.toString(), "there is no .yaml file with a contract");
        }
        return declarations;
    }

    /**
     * Parses a contract and checks its producers. Its target is not checked, because a rollout may deploy that later.
     *
     * @throws InvalidContractException if the contract is invalid, or names an unknown schema or producer
     */
    ConsumerContract parse(ContractYaml yaml, ProducerRegistry producers) {
        ConsumerContract contract = yaml.read(this::schema);
        yaml.requireProducers(contract, producers.names());
        return contract;
    }

    private List<Path> contractFiles() {
        return texts.keySet().stream().filter(DirectoryContent::isContract).toList();
    }

    private String text(Path file) {
        return texts.getOrDefault(file, Optional.empty())
                .orElseThrow(() -> new InvalidContractException(file.toString(), "must be readable text in UTF-8"));
    }

    /**
     * Returns the text of a schema. It finds only files in this directory, so that a contract that is submitted for a
     * check cannot read other files.
     */
    String schema(String location) {
        return texts.getOrDefault(directory.resolve(location).normalize(), Optional.empty())
                .orElseThrow(() ->
                        new InvalidContractException("", "must be the name of a .json or .avsc file in " + directory));
    }
}
