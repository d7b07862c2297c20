package dev.eventreceipts.core.schema;

import dev.eventreceipts.core.schema.SchemaFile.Part;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Refuses JSON that was mistaken for a schema. JSON Schema ignores unknown members, so it would accept any data. */
final class SchemaRecognizer {

    /** The keywords of all supported drafts that take part in validation. */
    private static final Pattern KEYWORD = Pattern.compile("type|enum|const|\\$ref|\\$(dynamic|recursive)Ref"
            + "|(all|any|one)Of|not|if|then|else"
            + "|properties|(pattern|additional|unevaluated)Properties|propertyNames|required"
            + "|dependencies|dependent(Required|Schemas)"
            + "|items|(prefix|additional|unevaluated|unique)Items|contains"
            + "|(min|max)(Properties|Items|Contains|Length|imum)|exclusiveM(in|ax)imum|multipleOf|pattern|format");

    /** The keywords that are also common names in data, and that do not restrict an object. */
    private static final Set<String> AMBIGUOUS_KEYWORDS = Set.of("items", "format", "pattern", "minimum", "maximum");

    /** The members of a schema that validate nothing, and whose value is a string. */
    private static final Pattern TEXT_ANNOTATION = Pattern.compile(
            "title|description|\\$(schema|id|anchor|dynamicAnchor|comment)|contentEncoding|contentMediaType");

    /** The members of a schema that validate nothing, and whose value may have another type. */
    private static final Pattern OTHER_ANNOTATION = Pattern.compile("default|examples?|deprecated|readOnly|writeOnly"
            + "|contentSchema|\\$vocabulary|\\$recursiveAnchor|nullable|discriminator|externalDocs|xml|x-.*");

    private SchemaRecognizer() {}

    /**
     * Checks the part that a contract selects. Without a keyword, it may have only annotations, because such a schema
     * accepts any data on purpose.
     */
    static void checkRoot(Part root) {
        checkApiPart(root, root);
        List<String> names = List.copyOf(root.node().propertyNames());
        // Without $schema, the "items" of a sample order are no evidence of a schema.
        boolean mayBeData = root.dialect().isEmpty();
        if (names.stream().anyMatch(name -> isKeyword(name) && !(mayBeData && AMBIGUOUS_KEYWORDS.contains(name)))) {
            return;
        }
        if (names.stream().noneMatch(SchemaRecognizer::isKeyword)) {
            refuseDefinitions(root.child("$defs"), root);
            refuseDefinitions(root.child("definitions"), root);
        }
        for (String name : names) {
            if (!isKeyword(name) && !isAnnotation(root, name) && !isDefinitions(name)) {
                throw root.invalid(name + " is not a keyword of JSON Schema, and this file or part would accept any"
                        + " object. Declare a type, and describe an object's members under properties. If this is a"
                        + " registry's response, save only the schema in it. To accept any data, write {}");
            }
        }
    }

    /**
     * Refuses a message, a response or a similar part of an API description, which has nested objects but no keyword.
     *
     * @param from where the part is selected. An API description may keep such a part in a file of its own
     */
    static void checkApiPart(Part part, Part from) {
        JsonNode node = part.node();
        boolean hasKeyword = node.propertyNames().stream().anyMatch(SchemaRecognizer::isKeyword);
        boolean hasOtherObjects = node.isArray()
                || node.propertyNames().stream()
                        .anyMatch(name -> node.get(name).isObject() && !isAnnotation(part, name));
        if ((part.file().isApiDescription() || from.file().isApiDescription()) && hasOtherObjects && !hasKeyword) {
            throw part.invalid("this part of an API description is not a schema, and would accept any data. Select a"
                    + " schema, such as #/components/schemas/Order or #/components/messages/OrderPaid/payload");
        }
    }

    private static void refuseDefinitions(Part definitions, Part root) {
        definitions.node().propertyNames().stream().findFirst().ifPresent(name -> {
            throw root.invalid(
                    "this has only definitions, and would accept any data. Select one with a fragment, as in "
                            + definitions.child(name));
        });
    }

    private static boolean isKeyword(String name) {
        return KEYWORD.matcher(name).matches();
    }

    static boolean isDefinitions(String name) {
        return name.equals("$defs") || name.equals("definitions");
    }

    /** The {@code id} of draft 4 counts only if a draft is named, because most sample payloads have an id too. */
    private static boolean isAnnotation(Part part, String name) {
        boolean isText = TEXT_ANNOTATION.matcher(name).matches()
                || (name.equals("id") && !part.dialect().isEmpty());
        return isText
                ? part.node().path(name).isString()
                : OTHER_ANNOTATION.matcher(name).matches();
    }
}
