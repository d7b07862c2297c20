package dev.eventreceipts.core.schema;

import dev.eventreceipts.core.schema.SchemaFile.Part;
import dev.eventreceipts.core.schema.SchemaFile.Reference;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Recognizes a schema that describes a whole CloudEvent, with {@code specversion} and {@code data}. */
final class EnvelopeRecognizer {

    private EnvelopeRecognizer() {}

    /**
     * Returns the locations at which such a schema describes {@code data}, nearest first; none for any other schema.
     */
    static List<String> findDataLocations(Part root, SchemaFiles files) {
        var resolver = new SchemaResolver(files); // Its own, so that the search adds no file to a revision.
        Set<Part> visited = new HashSet<>();
        Queue<Part> pending = new ArrayDeque<>(List.of(root));
        Stream.Builder<String> locations = Stream.builder();
        boolean hasSpecversion = false;
        while (!pending.isEmpty()) {
            Part part = pending.remove();
            JsonNode schema = part.node();
            if (!schema.isObject() || !visited.add(part)) {
                continue;
            }
            hasSpecversion |= schema.path("properties").has("specversion")
                    || schema.path("required")
                            .valueStream()
                            .anyMatch(name -> "specversion".equals(name.stringValue(null)));
            if (schema.path("properties").has("data")) {
                locations.add(part.child("properties").child("data").toString());
            }
            schema.path("allOf")
                    .valueStream()
                    .filter(JsonNode::isObject)
                    .map(part.file()::partOf)
                    .forEach(pending::add);
            findTarget(part, resolver).ifPresent(pending::add);
        }
        return hasSpecversion ? locations.build().limit(3).toList() : List.of();
    }

    private static Optional<Part> findTarget(Part part, SchemaResolver resolver) {
        try {
            return part.node().path("$ref").stringValueOpt().map(text -> resolver.resolve(part, Reference.parse(text)));
        } catch (InvalidContractException _) { // The schema has compiled, so its draft ignores this reference.
            return Optional.empty();
        }
    }
}
