package dev.eventreceipts.contract;

import dev.eventreceipts.cloudevent.Fingerprint;
import dev.eventreceipts.host.Host;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.Resource;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * The contracts in force, read from the directory {@code event-receipts.contracts} and read again when a file changes.
 * The whole directory takes effect at once, or not at all if a file is invalid.
 */
@Component
public class ContractFiles implements MeterBinder {

    private static final Logger LOG = LoggerFactory.getLogger(ContractFiles.class);

    private static final Resource SAMPLE = new ClassPathResource("orders-projection.yaml", ContractFiles.class);

    /** What contracts may name in {@code deliver-to}. */
    @FunctionalInterface
    public interface TargetNames {

        Set<String> names();
    }

    /**
     * Where the contracts are.
     *
     * @param contracts the directory with one YAML file for each consumer; may begin with classpath:. Without this
     *     setting it is the directory "contracts" where the receiver starts. If there is none, the standalone program
     *     has a sample contract, and an application has no contract
     */
    @ConfigurationProperties("event-receipts")
    record Properties(@Nullable String contracts) {}

    private final Path directory;
    private final boolean isPackaged;
    private final TargetNames targets;

    /** The text of each file when it was last read; empty if it cannot be read. */
    private Map<Path, Optional<String>> seen;

    /** The texts that were last put in force or found invalid. */
    private volatile Map<Path, Optional<String>> checked;

    private volatile Contracts current;
    private volatile boolean isSample;
    private volatile @Nullable String problem;

    /** @throws InvalidContractException if a contract is invalid, or if there is a directory without any */
    ContractFiles(Properties properties, TargetNames targets, Host host) throws IOException {
        this.targets = targets;
        String configured = properties.contracts();
        isPackaged = configured != null && configured.startsWith("classpath:");
        Path location = find(configured == null ? "contracts" : configured);
        directory = location.toAbsolutePath().normalize();
        isSample = host.isProgram() && configured == null && !Files.exists(directory);
        seen = readFiles();
        checked = seen;
        if (isSample) {
            current = new Contracts(List.of(parse(SAMPLE.getContentAsString(StandardCharsets.UTF_8))));
        } else if (!host.isProgram() && configured == null && seen.isEmpty()) {
            current = new Contracts(List.of());
        } else {
            current = read(seen);
        }
    }

    private Path find(String location) throws IOException {
        if (!isPackaged) {
            return Path.of(location);
        }
        Resource packaged = new DefaultResourceLoader().getResource(location);
        if (!packaged.exists()) {
            throw new InvalidConfigurationPropertyValueException(
                    "event-receipts.contracts", location, "must be a directory on the class path");
        }
        URI uri = packaged.getURI();
        try {
            return Path.of(uri);
        } catch (FileSystemNotFoundException e) { // the jar is not open yet
            return FileSystems.newFileSystem(uri, Map.of()).provider().getPath(uri);
        }
    }

    /** Whether the files are on the class path, where no change would outlast the next build. */
    public boolean isPackaged() {
        return isPackaged;
    }

    /** The snapshot in force. */
    public Contracts current() {
        return current;
    }

    /** Where the contracts in force come from, for people. */
    public String origin() {
        return isSample ? "the sample contract, because there is no directory " + directory : directory.toString();
    }

    /** Whether there are no files, so that the sample contract is in force. */
    public boolean isSample() {
        return isSample;
    }

    /** What is wrong with the files, so that the previous contracts stay in force; empty if nothing is. */
    public Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    /**
     * Reads a contract that is not in force. It may name the schemas of this directory.
     *
     * @throws InvalidContractException if it is invalid
     */
    public ConsumerContract parse(String yaml) {
        return read(new ContractYaml("", yaml), checked);
    }

    /** The text of the file that declares a consumer; for the sample contract, the contract as text. */
    public String text(ConsumerContract contract) {
        Map<Path, Optional<String>> texts = checked;
        return file(contract.id(), texts)
                .flatMap(file -> texts.getOrDefault(file, Optional.empty()))
                .orElseGet(contract::toYaml);
    }

    /** A hash that changes with a contract and with its text, so that an editor notices the changes of others. */
    public String revision(ConsumerContract contract) {
        return Fingerprint.sha256((contract.toYaml() + text(contract)).getBytes(StandardCharsets.UTF_8));
    }

    /** The text that {@link #save} has replaced; empty if there is none. */
    public Optional<String> previousText(ConsumerContract contract) {
        return file(contract.id(), checked).flatMap(file -> text(previous(file)));
    }

    private static Path previous(Path file) {
        return file.resolveSibling(file.getFileName() + ".previous");
    }

    /** The file that declares a consumer. */
    private Optional<Path> file(String consumer, Map<Path, Optional<String>> texts) {
        for (Path file : texts.keySet()) {
            try {
                if (isContract(file) && read(yaml(file, texts), texts).id().equals(consumer)) {
                    return Optional.of(file);
                }
            } catch (InvalidContractException e) {
                // the contract in force is an earlier one
            }
        }
        return Optional.empty();
    }

    /**
     * Writes the file of a contract and puts it in force. The version before is kept beside it, as
     * {@code <file>.previous}. The sample contract becomes a file, too.
     *
     * @param beforeChange runs when only the last step is left; if it throws, the contracts stay as they are
     * @throws InvalidContractException if the files would be invalid; nothing is changed then
     */
    public synchronized void save(ConsumerContract contract, String yaml, Runnable beforeChange) throws IOException {
        Map<Path, Optional<String>> texts = readFiles();
        Path sample = directory.resolve("orders-projection.yaml");
        String sampleText = SAMPLE.getContentAsString(StandardCharsets.UTF_8);
        if (isSample) {
            texts.put(sample, Optional.of(sampleText));
        }
        Optional<Path> existing = file(contract.id(), texts);
        Path file = existing.orElse(directory.resolve(contract.id().replaceAll("[^\\w@-]+", "-") + ".yaml"));
        if (existing.isEmpty() && (texts.containsKey(file) || Files.exists(file))) {
            throw new InvalidContractException(file.toString(), "is the file of another consumer");
        }
        texts.put(file, Optional.of(yaml));
        read(texts);
        Files.createDirectories(directory);
        if (isSample) {
            Files.writeString(sample, sampleText);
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
        reloadNow();
    }

    /** Puts changed files in force without waiting for the next two reads. */
    public synchronized void reloadNow() {
        seen = readFiles();
        reload();
    }

    /**
     * Puts changed files in force once two reads agree, since editors write in several steps. There is no
     * {@code WatchService}, which misses changes on mounted volumes.
     */
    @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.SECONDS)
    synchronized void reload() {
        Map<Path, Optional<String>> texts = readFiles();
        boolean isStable = texts.equals(seen);
        seen = texts;
        if (!isStable || texts.equals(checked)) {
            return;
        }
        checked = texts;
        try {
            Contracts next = read(texts);
            LOG.info("Contracts reloaded from {}: {}", directory, changes(current, next));
            current = next;
            isSample = false;
            problem = null;
        } catch (InvalidContractException e) {
            problem = e.getMessage();
            LOG.warn("The contracts in force stay as they are, because the files are invalid: {}", problem);
        }
    }

    private static String changes(Contracts before, Contracts after) {
        StringJoiner changes = new StringJoiner(", ").setEmptyValue("no contract differs");
        after.all().stream()
                .filter(contract -> !before.all().contains(contract))
                .forEach(each -> changes.add(each.id() + (before.find(each.id()).isEmpty() ? " added" : " changed")));
        before.all().stream()
                .filter(contract -> after.find(contract.id()).isEmpty())
                .forEach(contract -> changes.add(contract.id() + " removed"));
        return changes.toString();
    }

    /** All contracts, and all schemas here and one level below. */
    private Map<Path, Optional<String>> readFiles() {
        Map<Path, Optional<String>> texts = new TreeMap<>();
        for (Path file : list(directory)) {
            if (Files.isDirectory(file)) {
                list(file).stream().filter(each -> !isContract(each)).forEach(each -> texts.put(each, text(each)));
            } else {
                texts.put(file, text(file));
            }
        }
        return texts;
    }

    private static boolean isContract(Path file) {
        return file.toString().matches(".*\\.ya?ml");
    }

    /**
     * Directories, contracts and schemas in a directory; empty if it cannot be read. Hidden files are left out: those
     * of editors, and those behind the links of a Kubernetes ConfigMap.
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

    private static Optional<String> text(Path file) {
        try {
            return Optional.of(Files.readString(file));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private Contracts read(Map<Path, Optional<String>> texts) {
        Map<String, ConsumerContract> contracts = new LinkedHashMap<>();
        for (Path file : texts.keySet()) {
            if (isContract(file)) {
                ContractYaml yaml = yaml(file, texts);
                ConsumerContract contract = read(yaml, texts);
                if (contracts.put(contract.id(), contract) != null) {
                    throw yaml.invalid("/id", contract.id() + " is already used in another file");
                }
            }
        }
        if (contracts.isEmpty()) {
            throw new InvalidContractException(directory.toString(), "there is no .yaml file with a contract");
        }
        return new Contracts(List.copyOf(contracts.values()));
    }

    private static ContractYaml yaml(Path file, Map<Path, Optional<String>> texts) {
        String text = texts.getOrDefault(file, Optional.empty())
                .orElseThrow(() -> new InvalidContractException(file.toString(), "must be readable text in UTF-8"));
        return new ContractYaml(file.toString(), text);
    }

    private ConsumerContract read(ContractYaml yaml, Map<Path, Optional<String>> texts) {
        ConsumerContract contract = yaml.read(location -> schema(location, texts));
        if (contract.deliverTo() != null && !targets.names().contains(contract.deliverTo())) {
            String rule = "must be the name of a target in event-receipts.targets, or of an EventHandler bean: ";
            throw yaml.invalid("/deliver-to", rule + targets.names());
        }
        return contract;
    }

    /** Only files of the directory: whoever sends a contract to be checked may not read others. */
    private String schema(String location, Map<Path, Optional<String>> texts) {
        return texts.getOrDefault(directory.resolve(location).normalize(), Optional.empty())
                .orElseThrow(() ->
                        new InvalidContractException("", "must be the name of a .json or .avsc file in " + directory));
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("event_receipts.contracts.invalid", this, files -> files.problem == null ? 0 : 1)
                .description("1 if the contract files are invalid, so that the previous contracts stay in force")
                .register(registry);
    }
}
