package dev.eventreceipts.operations.search;

import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.core.rejection.Rejection;
import jakarta.persistence.criteria.CriteriaBuilder;
import jakarta.persistence.criteria.Expression;
import jakarta.persistence.criteria.Path;
import jakarta.persistence.criteria.Predicate;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.query.criteria.HibernateCriteriaBuilder;
import org.springframework.data.jpa.domain.Specification;
import tools.jackson.databind.node.StringNode;

/**
 * What an operator searches for: an event's id, its subject, or a whole value in its payload, such as a customer's id.
 * The search reads what is stored and keeps no copy, so it cannot find what an erasure has removed.
 *
 * @param text as it was pasted, perhaps with spaces around it
 */
record SearchTerm(String text) {

    /**
     * The most rows that one SQL statement searches for a term. The number is small, because the database may have to
     * decompress the payload of each row.
     */
    static final int SLICE = 1_000;

    private static final int MAX_WORDS = 3;

    Optional<UUID> asReceiptId() {
        return Optional.of(text.strip())
                .filter(id -> id.matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}"))
                .map(UUID::fromString);
    }

    /**
     * Matches receipts by their id, or by the event's id, subject or payload. It also searches the values that the
     * consumer reads (the receipt's projection), because they can include defaults that the payload lacks.
     */
    Specification<StoredReceipt> receipts() {
        return (row, _, criteria) -> {
            Path<?> event = row.get("event");
            return criteria.or(
                    asReceiptId().map(id -> criteria.equal(row.get("id"), id)).orElseGet(criteria::or),
                    names(event, criteria),
                    isValueIn(row.<String>get("projection"), part -> part, criteria),
                    isValueIn(event.get("content").get("data"), SearchTerm::toBytes, criteria));
        };
    }

    Specification<Rejection> rejections() {
        return (row, _, criteria) -> criteria.or(
                names(row, criteria), isValueIn(row.get("input").get("body"), SearchTerm::toBytes, criteria));
    }

    private Predicate names(Path<?> event, CriteriaBuilder criteria) {
        return criteria.or(
                event.get("eventId").in(text, text.strip()),
                event.get("subject").in(text, text.strip()));
    }

    /**
     * Whether the payload contains the term as a whole value. Each comparison decompresses the payload again, so the
     * {@link #words} are checked before the many {@link #spellings}: they exclude most rows at once.
     */
    private <T> Predicate isValueIn(Expression<T> payload, Function<String, T> convert, CriteriaBuilder criteria) {
        var hibernate = (HibernateCriteriaBuilder) criteria;
        BiFunction<Expression<?>, String, Predicate> contains = (whole, part) -> criteria.gt(
                hibernate.sql("position(? in ?)", Integer.class, hibernate.value(convert.apply(part)), whole), 0);
        // Append "&" to the payload, so that the pattern "=value&" also matches the last field of a form.
        Expression<?> terminated =
                hibernate.sql("(? || ?)", payload.getJavaType(), payload, hibernate.value(convert.apply("&")));
        List<Predicate> hasWord =
                words().map(word -> contains.apply(payload, word)).toList();
        List<Predicate> hasSpelling =
                spellings().map(each -> contains.apply(terminated, each)).toList();
        return criteria.and(criteria.and(hasWord), criteria.or(hasSpelling));
    }

    /**
     * Splits the search text into runs of letters, digits, dots, hyphens and underscores, and returns the first few.
     * These look the same in JSON, in forms and in URLs, so they can be looked for in a raw body.
     */
    private Stream<String> words() {
        return Stream.of(text.split("[^\\w.-]+"))
                .filter(word -> !word.isEmpty())
                .limit(MAX_WORDS);
    }

    /**
     * Returns the ways in which a payload can contain the search text, in JSON or in a form. Each includes its
     * delimiters, such as {@code "a b"} or {@code =a+b&}, so that only a whole value matches.
     */
    private Stream<String> spellings() {
        String value = text.strip();
        String field = URLEncoder.encode(value, StandardCharsets.UTF_8);
        Stream<String> inForms = Stream.of(field, field.replace("+", "%20")).map(each -> "=" + each + "&");
        return Stream.of(asJsonStrings(value), asJsonNumbers(value), inForms)
                .flatMap(stream -> stream)
                .distinct();
    }

    /**
     * The ways to write the value as a JSON string. Encoders differ in whether they escape non-ASCII characters
     * (Python), HTML characters (Go, Rails) and slashes (PHP).
     */
    private static Stream<String> asJsonStrings(String value) {
        return Stream.of(StringNode.valueOf(value).toString())
                .flatMap(json -> Stream.of(json, escape(json, each -> each > 127)))
                .flatMap(json -> Stream.of(json, escape(json, each -> "<>&".indexOf(each) >= 0)))
                .flatMap(json -> Stream.of(json, json.replace("/", "\\/")));
    }

    private static String escape(String json, IntPredicate isEscaped) {
        return json.chars()
                .mapToObj(each -> isEscaped.test(each) ? "\\u%04x".formatted(each) : Character.toString(each))
                .collect(Collectors.joining());
    }

    private static Stream<String> asJsonNumbers(String value) {
        if (!value.matches("-?[\\d.]+")) {
            return Stream.empty();
        }
        return Stream.of(":", " ", "[", ",")
                .flatMap(start -> Stream.of(",", "}", "]", "\n").map(end -> start + value + end));
    }

    private static byte[] toBytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
