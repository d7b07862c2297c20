package dev.eventreceipts.support.web;

import jakarta.servlet.http.HttpServletRequest;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.http.HttpInputMessage;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.servlet.mvc.method.annotation.RequestBodyAdviceAdapter;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Validates the text that operators send in parameters, forms, JSON bodies and contracts. It answers 400 to text that a
 * database would reject or change: PostgreSQL cannot store NUL, and turns a lone surrogate into a question mark.
 */
@ControllerAdvice
public class OperatorTextValidator extends RequestBodyAdviceAdapter {

    private static final int MAX_REASON_LENGTH = 2_000;

    /** The limit for all text except reasons. It is high because filters may contain long ids and sources. */
    private static final int MAX_LENGTH = 65_536;

    /** Spaces, control and format characters, lone combining marks, and the Hangul and Braille blanks. */
    private static final Pattern INVISIBLE =
            Pattern.compile("[\\p{Z}\\p{Cc}\\p{Cf}\\p{M}\\u115F\\u1160\\u2800\\u3164\\uFFA0]*+");

    /** Removes the spaces around a pasted text, including no-break and zero-width ones. */
    public static String trim(String text) {
        return text.replaceAll("^%1$s++|(?<!%1$s)%1$s++$".formatted("[\\s\\p{Z}\\p{Cf}]"), "");
    }

    /** Whether a reason shows nothing to its reader. {@link String#isBlank} misses no-break and zero-width spaces. */
    public static boolean isBlank(@Nullable String reason) {
        return reason == null || INVISIBLE.matcher(reason).matches();
    }

    @Override
    public boolean supports(MethodParameter parameter, Type type, Class<? extends HttpMessageConverter<?>> converter) {
        return true;
    }

    @Override
    public Object afterBodyRead(
            Object body,
            HttpInputMessage input,
            MethodParameter parameter,
            Type type,
            Class<? extends HttpMessageConverter<?>> converter) {
        checkAllTexts("The body", body);
        return body;
    }

    /**
     * Checks the query and the form of a request.
     *
     * @return the values of each parameter
     * @throws ProblemException with 400 if a value is not allowed, or a period ends before it begins
     */
    public static Map<String, String[]> checkParameters(HttpServletRequest request) {
        Map<String, String[]> parameters;
        try {
            parameters = request.getParameterMap();
        } catch (IllegalStateException _) { // Servlet 6.1 section 3.1
            throw new ProblemException(
                    ProblemType.INVALID_PARAMETER,
                    "The parameters are not percent-encoded UTF-8, or there are too many, or they are too long.");
        }
        parameters.forEach((name, values) -> {
            for (String value : values) {
                check(name, value);
            }
        });
        Times.checkPeriods(parameters);
        return parameters;
    }

    /**
     * Checks every text in the JSON form of a value.
     *
     * @param name the name of the value in the error message
     * @throws ProblemException with 400 if a string is not allowed
     */
    public static void checkAllTexts(String name, Object value) {
        checkTree(name, JsonMapper.shared().valueToTree(value));
    }

    private static void checkTree(String name, JsonNode node) {
        if (node.isString()) {
            check(name, node.stringValue());
        } else if (node.isArray()) {
            node.forEach(item -> checkTree(name, item));
        } else {
            node.forEachEntry((member, value) -> {
                check(name, member);
                checkTree(member, value);
            });
        }
    }

    private static void check(String name, String text) {
        boolean isReason = name.equals("reason") || name.equals("why"); // An incident's form calls it "why".
        ProblemType.INVALID_PARAMETER.throwIf(
                isReason && !text.isEmpty() && isBlank(text), name + " must not be blank.");
        int maxLength = isReason ? MAX_REASON_LENGTH : MAX_LENGTH;
        ProblemType.INVALID_PARAMETER.throwIf(
                text.length() > maxLength, name + " must have at most " + maxLength + " characters.");
        ProblemType.INVALID_PARAMETER.throwIf(
                text.indexOf('\0') >= 0 || !StandardCharsets.UTF_8.newEncoder().canEncode(text),
                name + " must not contain a NUL character or a lone surrogate.");
    }
}
