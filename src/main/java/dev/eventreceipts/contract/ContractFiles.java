package dev.eventreceipts.contract;

import dev.eventreceipts.host.Host;
import dev.eventreceipts.host.InvalidSetupException;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.Resource;
import org.springframework.stereotype.Component;

/** The contracts in the directory {@code event-receipts.contracts}: one YAML file for each consumer. */
@Component
public class ContractFiles implements ContractSource {

    private static final String SAMPLE_FILE = "orders-projection.yaml";

    private final References references;
    private final Path directory;
    private final boolean isPackaged;

    /**
     * What is declared until the first file appears: the sample contract in the program, and nothing in an application.
     * Null if there must be files.
     */
    private volatile @Nullable List<Declaration> withoutFiles;

    /** What the last look at the directory has found. An editor may be in the middle of writing it. */
    private DirectoryContent lastSeen;

    /** What two looks in a row have found. The declarations come from this. */
    private volatile DirectoryContent content;

    ContractFiles(ContractProperties properties, TargetNames targets, ProducerNames producers, Host host)
            throws IOException {
        String configured = properties.contracts();
        String location = Objects.requireNonNullElse(configured, "contracts");
        this.references = new References(targets, producers);
        this.isPackaged = location.startsWith("classpath:");
        this.directory = (isPackaged ? findOnClassPath(location) : Path.of(location))
                .toAbsolutePath()
                .normalize();
        this.lastSeen = DirectoryContent.read(directory);
        this.content = lastSeen;
        if (configured == null && host.isProgram() && !Files.exists(directory)) {
            String sample =
                    new ClassPathResource(SAMPLE_FILE, ContractFiles.class).getContentAsString(StandardCharsets.UTF_8);
            ConsumerContract contract = content.parse(new ContractYaml("", sample), references);
            this.withoutFiles = List.of(new Declaration(contract, sample, Declaration.SAMPLE));
        } else if (configured == null && !host.isProgram() && content.texts().isEmpty()) {
            this.withoutFiles = List.of();
        }
    }

    private static Path findOnClassPath(String location) throws IOException {
        Resource packaged = new DefaultResourceLoader().getResource(location);
        if (!packaged.exists()) {
            throw new InvalidSetupException("event-receipts.contracts must be a directory on the class path");
        }
        URI uri = packaged.getURI();
        try {
            return Path.of(uri);
        } catch (FileSystemNotFoundException e) { // the jar is not open yet
            return FileSystems.newFileSystem(uri, Map.of()).provider().getPath(uri);
        }
    }

    @Override
    public List<Declaration> declarations() {
        List<Declaration> initial = withoutFiles;
        return initial != null ? initial : content.declarations(references);
    }

    /**
     * Accepts changed files once two looks agree, because editors write in several steps. A {@code WatchService} would
     * miss changes on mounted volumes.
     */
    @Override
    public synchronized boolean refresh() {
        DirectoryContent before = lastSeen;
        lastSeen = DirectoryContent.read(directory);
        return lastSeen.equals(before) && acceptLastSeen();
    }

    /** Like {@link #refresh}, but does not wait for a second look. */
    public synchronized boolean refreshNow() {
        lastSeen = DirectoryContent.read(directory);
        return acceptLastSeen();
    }

    private boolean acceptLastSeen() {
        if (lastSeen.equals(content)) {
            return false;
        }
        content = lastSeen;
        withoutFiles = null;
        return true;
    }

    @Override
    public String origin() {
        return sample().isPresent()
                ? "the sample contract, because there is no directory " + directory
                : directory.toString();
    }

    private Optional<Declaration> sample() {
        return Optional.ofNullable(withoutFiles)
                .flatMap(initial -> initial.stream().findFirst());
    }

    /** Whether the files are on the class path, where no change would outlast the next build. */
    public boolean isPackaged() {
        return isPackaged;
    }

    /**
     * Reads a contract that is not in force. It may name the schemas of this directory.
     *
     * @throws InvalidContractException if it is invalid
     */
    public ConsumerContract parse(String yaml) {
        return content.parse(new ContractYaml("", yaml), references);
    }

    /**
     * Writes the file of a contract. The version before is kept beside it, as {@code <file>.previous}. The sample
     * contract becomes a file, too, so that it stays in force.
     *
     * @param beforeChange runs when only the last step is left; if it throws, the contracts stay as they are
     * @throws InvalidContractException if the files would be invalid; nothing is changed then
     */
    public synchronized void save(ConsumerContract contract, String yaml, Runnable beforeChange) throws IOException {
        Optional<Declaration> sample = sample();
        Path sampleFile = directory.resolve(SAMPLE_FILE);
        DirectoryContent present = DirectoryContent.read(directory);
        if (sample.isPresent()) {
            present = present.with(sampleFile, sample.get().text());
        }
        Path file = chooseFile(contract.id(), present);
        present.with(file, yaml).declarations(references); // throws before anything is written

        Files.createDirectories(directory);
        if (sample.isPresent()) {
            Files.writeString(sampleFile, sample.get().text());
        }
        Path written = Files.writeString(file.resolveSibling("." + file.getFileName() + ".new"), yaml);
        try {
            beforeChange.run();
            if (Files.exists(file)) {
                Files.copy(file, previous(file), StandardCopyOption.REPLACE_EXISTING);
            }
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(written);
        }
    }

    /** The consumer's own file, or else a new one that is named after it. */
    private Path chooseFile(String consumer, DirectoryContent present) {
        Optional<Path> own = present.findFile(consumer);
        if (own.isPresent()) {
            return own.get();
        }
        Path file = directory.resolve(consumer.replaceAll("[^\\w@-]+", "-") + ".yaml");
        if (present.texts().containsKey(file) || Files.exists(file)) {
            throw new InvalidContractException(file.toString(), "is the file of another consumer");
        }
        return file;
    }

    /** The text that {@link #save} has replaced; empty if there is none. */
    public Optional<String> previousText(ConsumerContract contract) {
        return content.findFile(contract.id()).flatMap(file -> DirectoryContent.readText(previous(file)));
    }

    private static Path previous(Path file) {
        return file.resolveSibling(file.getFileName() + ".previous");
    }
}
