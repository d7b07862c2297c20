package dev.eventreceipts.core.provider;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/** Selects parameters of a webhook's query. They keep their order and their spelling. */
final class QueryStrings {

    /** The maximum length of a stored query. With their default limits, nginx and Tomcat reject longer queries. */
    private static final int MAX_STORED_LENGTH = 8192;

    /** Matches names that suggest a credential, but not {@code author} or {@code credit}. */
    private static final Pattern CREDENTIAL = Pattern.compile(
            "auth(?!or(?!iz))|token|secret|passw|cred(?!it)|(api|access).?key|signature|^(key|code|sig|hmac|jwt|pass|pwd)$",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern METHOD_OVERRIDE = Pattern.compile("\\W*[_.]method\\b", Pattern.CASE_INSENSITIVE);

    /**
     * Matches what is ignored when parameter names are compared: leading punctuation, everything from a NUL or a
     * bracket on, and any other punctuation.
     */
    private static final Pattern IGNORED_IN_NAME = Pattern.compile("(?s)^\\W+|[\\x00\\[].*|[\\W_]");

    private QueryStrings() {}

    /** The parameters whose names do not suggest credentials, and that contain none of the secrets. */
    static String withoutCredentials(@Nullable String query, List<String> secrets) {
        List<String> encoded = secrets.stream().map(ByteStrings::encode).toList();
        return select(query, parameter -> {
            Map.Entry<String, String> field = decode(parameter);
            String both = field.getKey() + "=" + field.getValue();
            return !CREDENTIAL.matcher(field.getKey()).find()
                    && encoded.stream().noneMatch(secret -> parameter.contains(secret) || both.contains(secret));
        });
    }

    static String withoutNames(@Nullable String query, Predicate<String> names) {
        return select(query, parameter -> !names.test(decode(parameter).getKey()));
    }

    /**
     * Removes each parameter that a server could mistake for one that the URL already has, or for an override of the
     * HTTP method, such as {@code _method}. Names after a semicolon are checked too, because some servers split a query
     * there.
     */
    static String withoutOverrides(@Nullable String query, String url) {
        List<String> own = FormConverter.fields(of(url)).keySet().stream()
                .map(QueryStrings::normalize)
                .toList();
        return select(
                query,
                parameter -> FormConverter.fields(parameter.replace(';', '&')).keySet().stream()
                        .noneMatch(name -> own.contains(normalize(name))
                                || METHOD_OVERRIDE.matcher(name).lookingAt()));
    }

    /**
     * Normalizes a parameter name, so that names that some server treats as the same are equal. ASP.NET ignores case,
     * PHP changes punctuation and stops at NUL, and Rails reads brackets as nesting.
     */
    private static String normalize(String name) {
        return IGNORED_IN_NAME.matcher(name.toLowerCase(Locale.ROOT)).replaceAll("");
    }

    /** The query of a URL; empty if it has none. */
    static String of(String url) {
        int start = url.indexOf('?');
        return start < 0 ? "" : url.substring(start + 1);
    }

    private static String select(@Nullable String query, Predicate<String> isSelected) {
        StringJoiner selected = new StringJoiner("&");
        for (String parameter : StringUtils.tokenizeToStringArray(query, "&")) {
            if (selected.length() + parameter.length() < MAX_STORED_LENGTH && isSelected.test(parameter)) {
                selected.add(parameter);
            }
        }
        return selected.toString();
    }

    private static Map.Entry<String, String> decode(String parameter) {
        return FormConverter.fields(parameter)
                .toSingleValueMap()
                .entrySet()
                .iterator()
                .next();
    }
}
