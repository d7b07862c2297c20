package dev.eventreceipts.core.schema;

import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.format.Format;
import com.networknt.schema.keyword.AbstractKeyword;
import com.networknt.schema.keyword.AbstractKeywordValidator;
import com.networknt.schema.keyword.AnnotationKeyword;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordType;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Configures the library's keywords and formats for each draft, with the same protection against hostile data. */
final class SchemaDialects {

    /** The standard formats whose values are short. Some of their checks take more than linear time. */
    private static final Set<String> SHORT_FORMATS = Set.of(
            "date",
            "time",
            "date-time",
            "duration",
            "email",
            "idn-email",
            "hostname",
            "idn-hostname",
            "ipv4",
            "ipv6",
            "uuid");

    /** The length of the longest e-mail address. */
    private static final int MAX_SHORT_LENGTH = 320;

    private static final Set<String> LONG_FORMATS = Set.of(
            "uri",
            "uri-reference",
            "iri",
            "iri-reference",
            "uri-template",
            "json-pointer",
            "relative-json-pointer",
            "regex");

    /**
     * A definition is compiled only if it is referred to, and encoded content is never decoded. The library would
     * refuse the {@code id} of draft 4 in later drafts.
     */
    private static final List<String> NOT_VALIDATING =
            List.of("id", "definitions", "$defs", "contentEncoding", "contentMediaType");

    /** The keywords that may visit each member, item or character of a value within one of the library's steps. */
    private static final List<String> SCANNING = List.of(
            "additionalProperties",
            "patternProperties",
            "unevaluatedProperties",
            "items",
            "additionalItems",
            "unevaluatedItems",
            "uniqueItems",
            "minLength",
            "maxLength");

    private static final Pattern TOP_LEVEL_DOMAIN = Pattern.compile("\\.[a-zA-Z][a-zA-Z0-9]*\\z");

    private SchemaDialects() {}

    static Dialect standard(SchemaDraft draft) {
        return switch (draft) {
            case DRAFT_4, OPENAPI_3_0 -> Dialects.getDraft4();
            case DRAFT_6 -> Dialects.getDraft6();
            case DRAFT_7 -> Dialects.getDraft7();
            case DRAFT_2019 -> Dialects.getDraft201909();
            case DRAFT_2020 -> Dialects.getDraft202012();
        };
    }

    /** @param references replace the library's keywords of the same names, if the draft has them */
    static Dialect create(SchemaDraft draft, List<? extends Keyword> references) {
        Dialect standard = standard(draft);
        return Dialect.builder(draft.name(), standard)
                .idKeyword("(none)") // SchemaFile reads the identifiers, so that each location stays within a file.
                .unknownKeywordFactory((name, _) -> new AnnotationKeyword(name))
                .keywords(NOT_VALIDATING.stream().map(AnnotationKeyword::new).toList())
                .keywords(List.of(EqualityKeyword.CONST, EqualityKeyword.ENUM, EqualityKeyword.UNIQUE_ITEMS))
                .keyword(KeywordType.DEPENDENCIES) // A file without $schema may have been written for draft 7.
                .keywords(references.stream()
                        .filter(keyword -> standard.getKeywords().containsKey(keyword.getValue()))
                        .toList())
                .keywords(keywords -> {
                    standard.getKeywords().forEach((name, keyword) -> {
                        if (SCANNING.contains(name)) {
                            keywords.put(name, withBudget(keywords.getOrDefault(name, keyword)));
                        }
                    });
                    if (draft == SchemaDraft.OPENAPI_3_0) {
                        List.of("type", "enum", "allOf", "anyOf", "oneOf")
                                .forEach(name -> keywords.computeIfPresent(name, (_, keyword) -> orNull(keyword)));
                    }
                })
                .formats(SchemaDialects::limitFormats)
                .build();
    }

    /** The library also knows formats such as {@code phone}, which no supported draft defines. */
    private static void limitFormats(Map<String, Format> formats) {
        formats.keySet().removeIf(name -> !SHORT_FORMATS.contains(name) && !LONG_FORMATS.contains(name));
        formats.replaceAll((_, format) -> new LimitedFormat(format));
    }

    /** Charges the size of each value that a keyword checks to the {@link ValidationBudget}. */
    private static Keyword withBudget(Keyword keyword) {
        return new AbstractKeyword(keyword.getValue()) {
            @Override
            public KeywordValidator newValidator(
                    SchemaLocation location, JsonNode declared, Schema parent, SchemaContext context) throws Exception {
                KeywordValidator validator = keyword.newValidator(location, declared, parent, context);
                boolean readsNestedValues = keyword.equals(EqualityKeyword.UNIQUE_ITEMS);
                return new AbstractKeywordValidator(this, declared, location) {
                    @Override
                    public void validate(ExecutionContext execution, JsonNode value, JsonNode root, NodePath path) {
                        if (value.isString()) {
                            ValidationBudget.spendOnLinearScan(value.stringValue());
                        } else {
                            ValidationBudget.spend(readsNestedValues ? JsonValues.estimateLength(value) : value.size());
                        }
                        validator.validate(execution, value, root, path);
                    }
                };
            }
        };
    }

    /** Lets null pass a keyword that has {@code nullable: true} beside it. */
    private static Keyword orNull(Keyword keyword) {
        return new AbstractKeyword(keyword.getValue()) {
            @Override
            public KeywordValidator newValidator(
                    SchemaLocation location, JsonNode declared, Schema parent, SchemaContext context) throws Exception {
                KeywordValidator validator = keyword.newValidator(location, declared, parent, context);
                if (!parent.getSchemaNode().path("nullable").asBoolean(false)) {
                    return validator;
                }
                return new AbstractKeywordValidator(this, declared, location) {
                    @Override
                    public void validate(ExecutionContext execution, JsonNode value, JsonNode root, NodePath path) {
                        if (!value.isNull()) {
                            validator.validate(execution, value, root, path);
                        }
                    }
                };
            }
        };
    }

    private record LimitedFormat(Format format) implements Format {

        @Override
        public String getName() {
            return format.getName();
        }

        @Override
        public boolean matches(ExecutionContext execution, SchemaContext context, String value) {
            try {
                if (getName().equals("regex")) { // Compiling takes quadratic time at worst.
                    ValidationBudget.spend((long) value.length() * value.length());
                    return SchemaPattern.isValid(value);
                }
                ValidationBudget.spendOnLinearScan(value);
                return (value.length() <= MAX_SHORT_LENGTH || LONG_FORMATS.contains(getName()))
                        && format.matches(execution, context, withPublicDomain(value));
            } catch (StackOverflowError _) {
                throw new ValidationBudget.ExceededException();
            }
        }

        /** The library knows only public top-level domains, but {@code ada@corp.internal} is a valid address too. */
        private String withPublicDomain(String value) {
            return getName().endsWith("email") ? TOP_LEVEL_DOMAIN.matcher(value).replaceFirst(".com") : value;
        }
    }
}
