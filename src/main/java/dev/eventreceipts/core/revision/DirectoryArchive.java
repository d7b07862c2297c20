package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.schema.InvalidContractException;
import dev.eventreceipts.core.schema.ParsingBudget;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;

/** Reads a directory of contracts from a zip file, in memory and with the rules of {@link DirectoryScanner}. */
final class DirectoryArchive {

    private static final int MAX_UNPACKED_BYTES = 16 << 20;
    private static final int MAX_YAML_LINE = 256 << 10;
    private static final Pattern JSON_FILE = Pattern.compile("(?is).*\\.(json|avsc)");
    static final int MAX_ENTRIES = 2_000;
    private static final String TOO_LARGE =
            "The archive must not exceed 16 MB unpacked or 2,000 entries. Send only the directory of the contracts.";

    private static final String FIX = ". Create the archive with: jar -cM -C contracts .";

    /** Matches an absolute name, a step {@code ..}, and a backslash, whose meaning depends on the operating system. */
    private static final Pattern UNSAFE_NAME = Pattern.compile("^/|^[A-Za-z]:|(^|/)\\.\\.(/|$)|\\\\");

    // The layout of the central directory, from sections 4.3.12 and 4.3.16 of PKWARE's APPNOTE.TXT.
    private static final int END_SIGNATURE = 0x06054b50;
    private static final int END_LENGTH = 22;
    private static final int END_DIRECTORY_SIZE = 12;
    private static final int END_DIRECTORY_OFFSET = 16;
    private static final int HEADER_LENGTH = 46;
    private static final int HEADER_NAME_LENGTH = 28;
    private static final int HEADER_EXTRA_LENGTH = 30;
    private static final int HEADER_COMMENT_LENGTH = 32;
    private static final int HEADER_UNIX_MODE = 40;
    private static final int FILE_TYPE_MASK = 0xF000;
    private static final int SYMBOLIC_LINK = 0xA000;

    /** @param export null if the directory has none. Its files are part of the content */
    record Unpacked(DirectoryContent content, @Nullable ContractExport export) {}

    private DirectoryArchive() {}

    /**
     * Reads the contracts and schemas of an archive.
     *
     * @throws InvalidContractException if the archive is damaged, has an unsafe entry, or has no contract
     * @throws ProblemException with 413 if it unpacks to too many bytes or entries
     */
    static Unpacked read(byte[] zip, ParsingBudget memory) {
        Unpacked unpacked;
        try {
            Map<Path, Optional<String>> texts = unpack(zip);
            ContractExport export = expandExport(texts);
            texts.forEach((file, text) -> {
                if (!JSON_FILE.matcher(file.toString()).matches()) {
                    text.ifPresent(yaml -> requireShortLines(file.toString(), yaml));
                }
            });
            unpacked = new Unpacked(new DirectoryContent(Path.of(""), texts, memory), export);
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException _) {
            throw damaged();
        }
        if (unpacked.export() == null && !unpacked.content().hasContracts()) {
            throw invalid("there is no .yaml file with a contract at the top level, and no export");
        }
        return unpacked;
    }

    /** Replaces an export with the files in it. */
    private static @Nullable ContractExport expandExport(Map<Path, Optional<String>> texts) {
        Path file = Path.of(ContractExport.FILE_NAME);
        if (!texts.containsKey(file)) {
            return null;
        }
        ContractExport export = ContractExport.parse(texts.remove(file).orElse(""));
        export.listeners().forEach(yaml -> requireShortLines(ContractExport.FILE_NAME, yaml));
        export.files().forEach((name, text) -> {
            Optional<String> loose = texts.put(toPath(name), Optional.of(text));
            if (loose != null && !loose.equals(Optional.of(text))) {
                throw new InvalidContractException(
                        name, "it differs from its copy in %s. Delete the file, or export again".formatted(file));
            }
        });
        return export;
    }

    /** The YAML parser's time grows with the square of a line's length. */
    private static void requireShortLines(String file, String yaml) {
        ProblemType.REQUEST_TOO_LARGE.throwIf(
                yaml.lines().anyMatch(line -> line.length() > MAX_YAML_LINE),
                "A line of YAML must not exceed 256 KB. Break the long line in " + file + ".");
    }

    private static Map<Path, Optional<String>> unpack(byte[] zip) throws IOException {
        Set<String> expected = readCentralDirectory(zip);
        Map<Path, Optional<String>> texts = new TreeMap<>();
        int remaining = MAX_UNPACKED_BYTES;
        try (var entries = new ZipInputStream(new ByteArrayInputStream(zip))) {
            for (ZipEntry entry = entries.getNextEntry(); entry != null; entry = entries.getNextEntry()) {
                if (!expected.remove(entry.getName())) {
                    throw damaged();
                }
                // Ignored entries count too, because skipping an entry inflates it. Declared sizes may be false.
                byte[] bytes = entries.readNBytes(remaining + 1);
                remaining -= bytes.length;
                ProblemType.REQUEST_TOO_LARGE.throwIf(remaining < 0, TOO_LARGE);
                Path file = toPath(entry.getName());
                if (!entry.isDirectory() && !isHidden(file) && DirectoryScanner.isContractOrSchema(file)) {
                    texts.put(file, DirectoryScanner.decode(bytes));
                }
            }
        }
        if (!expected.isEmpty()) {
            throw damaged();
        }
        return texts;
    }

    /**
     * Validates the list of entries at the end of the archive, and returns their names. {@link ZipInputStream} ignores
     * this list, so it would overlook a truncation between two entries, and read a symbolic link as a file.
     */
    private static Set<String> readCentralDirectory(byte[] zip) {
        ByteBuffer bytes = ByteBuffer.wrap(zip).order(ByteOrder.LITTLE_ENDIAN);
        int end = zip.length - END_LENGTH;
        while (bytes.getInt(end) != END_SIGNATURE) { // A comment may follow, such as the commit id of git archive.
            end--;
        }
        Set<String> names = new HashSet<>();
        Set<Path> paths = new HashSet<>();
        int header = bytes.getInt(end + END_DIRECTORY_OFFSET);
        int limit = header + bytes.getInt(end + END_DIRECTORY_SIZE);
        while (header < limit) {
            int nameLength = unsignedShort(bytes, header + HEADER_NAME_LENGTH);
            String name = new String(zip, header + HEADER_LENGTH, nameLength, StandardCharsets.UTF_8);
            Path path = toPath(name);
            if (!paths.add(path)) {
                throw invalid("the name " + name + " appears twice");
            }
            if ((unsignedShort(bytes, header + HEADER_UNIX_MODE) & FILE_TYPE_MASK) == SYMBOLIC_LINK
                    && !isHidden(path)) {
                throw invalid(name + " is a symbolic link, which the check cannot follow");
            }
            names.add(name);
            ProblemType.REQUEST_TOO_LARGE.throwIf(names.size() > MAX_ENTRIES, TOO_LARGE);
            header += HEADER_LENGTH
                    + nameLength
                    + unsignedShort(bytes, header + HEADER_EXTRA_LENGTH)
                    + unsignedShort(bytes, header + HEADER_COMMENT_LENGTH);
        }
        return names;
    }

    private static int unsignedShort(ByteBuffer bytes, int position) {
        return Short.toUnsignedInt(bytes.getShort(position));
    }

    private static Path toPath(String name) {
        if (UNSAFE_NAME.matcher(name).find()) {
            throw invalid("the name " + name + " must be relative, without a step .. and without a backslash");
        }
        return Path.of(name).normalize();
    }

    private static boolean isHidden(Path file) {
        return StreamSupport.stream(file.spliterator(), false).anyMatch(DirectoryScanner::isHidden);
    }

    private static InvalidContractException damaged() {
        return invalid("it is truncated or damaged, or has a name or a compression method that cannot be read");
    }

    private static InvalidContractException invalid(String problem) {
        return new InvalidContractException("The archive", problem + FIX);
    }
}
