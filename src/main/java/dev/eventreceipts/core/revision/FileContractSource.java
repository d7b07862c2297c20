package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractYaml;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.schema.SchemaFiles;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.Resource;
import org.springframework.stereotype.Component;

/** The contracts in the directory {@code event-receipts.contracts}: one YAML file for each consumer. */
@Component
class FileContractSource implements ContractSource {

    private static final String SAMPLE_FILE = "orders-projection.yaml";

    private final ProducerRegistry producers;
    private final Path directory;
    private final DirectoryScanner scanner;

    /**
     * The declarations that apply until the first contract file appears: the sample contract in the standalone program,
     * and none in an application or with {@code forward-to}. Null if files are required.
     */
    private volatile @Nullable List<Declaration> withoutFiles;

    /**
     * The files that the last scan of the directory has found. They may be incomplete, because an editor may still be
     * writing.
     */
    private DirectoryContent lastSeen;

    /**
     * The files as they were when two consecutive scans of the directory last agreed. The contracts are parsed from
     * these.
     */
    private volatile DirectoryContent content;

    FileContractSource(ContractProperties properties, ProducerRegistry producers, Host host) throws IOException {
        String configured = properties.contracts();
        String location = Objects.requireNonNullElse(configured, "contracts");
        this.producers = producers;
        this.directory = (location.startsWith("classpath:") ? findOnClassPath(location) : Path.of(location))
                .toAbsolutePath()
                .normalize();
        this.scanner = new DirectoryScanner(directory, Clock.systemUTC());
        this.lastSeen = scanner.scan();
        this.content = lastSeen;
        boolean isForwarding = !producers.forwardUrls().isEmpty();
        if (isForwarding && !content.hasContracts() && (configured == null || Files.exists(directory))) {
            this.withoutFiles = List.of();
        } else if (configured == null && host.isStandalone() && !Files.exists(directory)) {
            String sample = new ClassPathResource(SAMPLE_FILE, FileContractSource.class)
                    .getContentAsString(StandardCharsets.UTF_8);
            ConsumerContract contract =
                    new ContractYaml("", sample).read(content.schemas()); // It has no effect, so it needs no from.
            this.withoutFiles = List.of(new Declaration(contract, sample, Declaration.SAMPLE));
        } else if (configured == null && !host.isStandalone() && !content.hasContracts()) {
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
        } catch (FileSystemNotFoundException _) { // the jar is not open yet
            return FileSystems.newFileSystem(uri, Map.of()).provider().getPath(uri);
        }
    }

    @Override
    public List<Declaration> declarations() {
        List<Declaration> initial = withoutFiles;
        return initial != null ? initial : content.declarations(producers);
    }

    /**
     * Accepts changed files once two scans agree, because editors write in several steps. A {@code WatchService} would
     * miss changes on mounted volumes.
     */
    @Override
    public synchronized boolean refresh() {
        DirectoryContent before = lastSeen;
        lastSeen = scanner.scan();
        if (!lastSeen.hasSameFiles(before) || lastSeen.hasSameFiles(content)) {
            return false;
        }
        content = lastSeen;
        if (content.hasContracts()) {
            withoutFiles = null;
        }
        return true;
    }

    @Override
    public String origin() {
        List<Declaration> initial = withoutFiles;
        return initial != null && !initial.isEmpty()
                ? "the sample contract, because there is no directory " + directory
                : directory.toString();
    }

    ProducerRegistry producers() {
        return producers;
    }

    SchemaFiles schemas() {
        return content.schemas();
    }
}
