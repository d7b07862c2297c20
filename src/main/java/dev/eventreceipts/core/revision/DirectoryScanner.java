package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.cloudevent.StrictJson;
import dev.eventreceipts.core.schema.SchemaFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the contracts and schemas below a directory. It rereads only changed files, and follows no link outside. */
final class DirectoryScanner {

    private static final Pattern FILE_NAME = Pattern.compile("(?i).*\\.(ya?ml|json|avsc)");

    /** Within this time, a file can change twice and keep its timestamp. */
    private static final Duration TIMESTAMP_RESOLUTION = Duration.ofSeconds(2);

    private record CachedFile(Path realPath, Map<String, Object> attributes, Optional<String> text) {}

    private final Path directory;
    private final Clock clock;
    private final Map<Path, CachedFile> cache = new HashMap<>();

    DirectoryScanner(Path directory, Clock clock) {
        this.directory = directory;
        this.clock = clock;
    }

    DirectoryContent scan() {
        Map<Path, Optional<String>> texts = new TreeMap<>();
        realPath(directory).ifPresent(root -> collect(directory, root, new HashSet<>(Set.of(root)), texts));
        cache.keySet().retainAll(texts.keySet());
        return new DirectoryContent(directory, texts);
    }

    /** @param ancestors the real paths of the directories on the way here, so that a circular link is not followed */
    private void collect(Path parent, Path root, Set<Path> ancestors, Map<Path, Optional<String>> texts) {
        for (Path file : list(parent)) {
            Optional<Path> inside = realPath(file).filter(real -> real.startsWith(root));
            if (isContractOrSchema(file) && Files.isRegularFile(file)) {
                texts.put(file, inside.flatMap(real -> readIfChanged(file, real)));
            } else if (inside.isPresent() && Files.isDirectory(file) && ancestors.add(inside.get())) {
                collect(file, root, ancestors, texts);
                ancestors.remove(inside.get());
            }
        }
    }

    static boolean isContractOrSchema(Path file) {
        return FILE_NAME.matcher(file.toString()).matches();
    }

    /** Hidden files are left out: those of editors, and those behind the links of a Kubernetes ConfigMap. */
    static boolean isHidden(Path file) {
        return file.getFileName().toString().startsWith(".");
    }

    private static List<Path> list(Path parent) {
        try (Stream<Path> files = Files.list(parent)) {
            return files.filter(file -> !isHidden(file)).toList();
        } catch (IOException | UncheckedIOException _) {
            return List.of();
        }
    }

    private static Optional<Path> realPath(Path file) {
        try {
            return Optional.of(file.toRealPath());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private Optional<String> readIfChanged(Path file, Path real) {
        try {
            // Tools such as tar and rsync preserve the modification time, but cannot preserve ctime.
            boolean isUnix = real.getFileSystem().supportedFileAttributeViews().contains("unix");
            Instant settled = clock.instant().minus(TIMESTAMP_RESOLUTION);
            Map<String, Object> attributes =
                    Files.readAttributes(real, (isUnix ? "unix:ctime," : "") + "lastModifiedTime,size,fileKey");
            CachedFile cached = cache.get(file);
            if (cached != null
                    && cached.realPath().equals(real)
                    && cached.attributes().equals(attributes)) {
                return cached.text();
            }
            Optional<String> text =
                    Files.size(real) > SchemaFile.MAX_BYTES ? Optional.empty() : decode(Files.readAllBytes(real));
            if (attributes.values().stream()
                    .noneMatch(value ->
                            value instanceof FileTime time && time.toInstant().isAfter(settled))) {
                cache.put(file, new CachedFile(real, attributes, text));
            }
            return text;
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /**
     * The text without a byte order mark; empty if it is not UTF-8. A null character, which neither JSON nor YAML
     * allows, reveals UTF-16 without a byte order mark.
     */
    static Optional<String> decode(byte[] bytes) {
        return Optional.ofNullable(StrictJson.decodeUtf8(bytes))
                .filter(text -> text.indexOf('\0') < 0)
                .map(text -> text.startsWith("\uFEFF") ? text.substring(1) : text);
    }
}
