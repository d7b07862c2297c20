package dev.eventreceipts.core.schema;

import dev.eventreceipts.core.schema.SchemaFile.Part;
import dev.eventreceipts.core.schema.SchemaFile.Reference;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.core.io.ClassPathResource;
import org.springframework.util.StringUtils;

/**
 * Finds the targets of one schema's references, and remembers the files that contain them. Those files alone lead to
 * the same targets, so a revision needs to store no others.
 */
final class SchemaResolver {

    /** The standard metaschemas. The group is their path in the jar of json-schema-validator. */
    private static final Pattern METASCHEMA = Pattern.compile(
            "https?://json-schema\\.org/(draft-0[467]/schema|draft/(?:2019-09|2020-12)/(?:schema|meta/[a-z-]+))");

    /** A URL with a path. The group is its file name. */
    private static final Pattern URL = Pattern.compile("(?i)https?://[^?]*/([^/?]+)(?:\\?.*)?");

    private final SchemaFiles files;
    private final Map<String, SchemaFile> metaschemas = new HashMap<>();
    private final Map<String, String> usedFiles = new TreeMap<>();

    SchemaResolver(SchemaFiles files) {
        this.files = files;
    }

    ParsingBudget budget() {
        return files.budget();
    }

    /** The text of each file that has been referred to, by its path. */
    Map<String, String> usedFiles() {
        return usedFiles;
    }

    /** Finds the schema that a contract names by a path and an optional fragment. */
    Part find(String location) {
        Reference reference = Reference.parse(location);
        String path = StringUtils.cleanPath(reference.address());
        Part whole = Objects.requireNonNullElseGet(
                        files.byPath().get(path), () -> new SchemaFile(path, files.text(path)))
                .whole();
        return select(whole, whole, reference.fragment());
    }

    /** Finds the target of a {@code $ref} that is written at the given location. */
    Part resolve(Part from, Reference reference) {
        Part resource = reference.address().isEmpty() ? from : findResource(from, reference);
        return select(from, resource, reference.fragment());
    }

    private Part select(Part from, Part resource, String fragment) {
        SchemaFile file = resource.file();
        if (!metaschemas.containsValue(file)) {
            usedFiles.put(file.path(), file.text());
        }
        List<Part> found = file.findByFragment(resource, fragment);
        if (found.isEmpty() && from.equals(resource)) {
            // Bundlers and API descriptions start their pointers at the top of the file, even below an $id.
            found = file.findByFragment(file.whole(), fragment);
        }
        if (found.isEmpty()) {
            throw from.invalid("%s has nothing at #%s. Correct the part after #".formatted(file.path(), fragment));
        }
        return requireOne(from, "#" + fragment, found);
    }

    /**
     * An {@code $id} comes before a path, as the specification demands. If several files have that {@code $id}, as two
     * releases of a publisher may, the referring file itself or the file at the relative path is meant.
     */
    private Part findResource(Part from, Reference reference) {
        String id = reference.resolveAgainst(from.base());
        List<Part> inSameFile = from.file().findById(id);
        if (!inSameFile.isEmpty()) {
            return requireOne(from, id, inSameFile);
        }
        Matcher standard = METASCHEMA.matcher(id);
        if (standard.matches()) {
            return metaschemas
                    .computeIfAbsent(id, _ -> readMetaschema(from, standard))
                    .whole();
        }
        String path = StringUtils.applyRelativePath(from.file().path(), Reference.decode(reference.address()));
        SchemaFile atPath = files.byPath().get(StringUtils.cleanPath(path));
        if (atPath != null && (atPath.whole().base().equals(id) || findById(id).isEmpty())) {
            return atPath.whole();
        }
        for (String name : List.of(id, reference.address())) {
            List<Part> found = findById(name);
            if (!found.isEmpty()) {
                return requireOne(from, name, found);
            }
        }
        // A schema that refers to a whole namesake, such as the one that it extends, does not mean itself.
        List<Part> copies = findCopies(id).stream()
                .filter(copy -> !copy.file().equals(from.file())
                        || !reference.fragment().isEmpty())
                .toList();
        if (copies.isEmpty()) {
            throw notFound(from, reference);
        }
        return requireOne(from, id, copies);
    }

    /** Finds the files that have the file name of a URL, and no {@code $id} that would say where they come from. */
    private List<Part> findCopies(String id) {
        Matcher url = URL.matcher(id);
        if (!url.matches()) {
            return List.of();
        }
        String name = Reference.decode(url.group(1));
        return files.byPath().values().stream()
                .filter(file -> name.equals(StringUtils.getFilename(file.path())) && file.lacksId())
                .map(SchemaFile::whole)
                .toList();
    }

    private List<Part> findById(String id) {
        return files.byPath().values().stream()
                .flatMap(file -> file.findById(id).stream())
                .toList();
    }

    private static Part requireOne(Part from, String id, List<Part> found) {
        if (found.size() > 1) {
            throw from.invalid(
                    "%s is ambiguous, because it identifies both %s and %s. Remove one, or refer to it by its path"
                            .formatted(id, found.get(0), found.get(1)));
        }
        return found.get(0);
    }

    private InvalidContractException notFound(Part from, Reference reference) {
        List<String> broken = files.byPath().values().stream()
                .filter(file -> !file.tryParse())
                .map(SchemaFile::path)
                .limit(5)
                .toList();
        List<String> unreadable = files.unreadable().stream().limit(5).toList();
        String name = StringUtils.getFilename(Reference.decode(reference.address()));
        for (String path : files.unreadable()) {
            if (Objects.equals(name, StringUtils.getFilename(StringUtils.cleanPath(path)))) {
                return from.invalid(path + " " + SchemaFile.REQUIREMENTS);
            }
        }
        return from.invalid("no file has the relative path or the $id " + reference.address()
                + ". Nothing is fetched, so copy that schema into the directory of the contracts"
                + (broken.isEmpty()
                        ? ""
                        : ". These files were not searched, because their syntax is invalid: " + broken)
                + (unreadable.isEmpty()
                        ? ""
                        : ". " + unreadable + " were not searched, because a file " + SchemaFile.REQUIREMENTS));
    }

    private static SchemaFile readMetaschema(Part from, Matcher address) {
        try {
            var resource = new ClassPathResource(address.group(1), SchemaResolver.class.getClassLoader());
            return new SchemaFile(address.group(), resource.getContentAsString(StandardCharsets.UTF_8));
        } catch (IOException _) {
            throw from.invalid(address.group() + " is not a standard metaschema. Correct the address");
        }
    }
}
