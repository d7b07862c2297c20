package dev.eventreceipts.core.schema;

import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;

/** The supported versions of JSON Schema. */
enum SchemaDraft {
    DRAFT_4("draft 4", "json-schema.org/draft-04/(hyper-)?schema"),
    DRAFT_6("draft 6", "json-schema.org/draft-06/(hyper-)?schema"),
    DRAFT_7("draft 7", "json-schema.org/draft-07/(hyper-)?schema"),
    DRAFT_2019("draft 2019-09", "json-schema.org/draft/2019-09/(hyper-)?schema"),

    /** Also the dialect of OpenAPI since 3.1, and the meaning of the address without a version. */
    DRAFT_2020("draft 2020-12", "json-schema.org/(draft/2020-12/)?schema|spec.openapis.org/oas/3.[12]/dialect/.+"),

    /** Draft 4 with the keyword {@code nullable}. */
    OPENAPI_3_0("OpenAPI 3.0", "spec.openapis.org/oas/3.0/dialect");

    final String title;
    private final Pattern addresses;

    SchemaDraft(String title, String addresses) {
        this.title = title;
        this.addresses = Pattern.compile("https?://(" + addresses + ")#?");
    }

    /** Finds the draft that a value of {@code $schema} names. */
    static Optional<SchemaDraft> find(String address) {
        return Arrays.stream(values())
                .filter(draft -> draft.addresses.matcher(address).matches())
                .findFirst();
    }
}
