package dev.eventreceipts.core.schema;

import com.networknt.schema.regex.RegularExpression;
import dev.eventreceipts.core.schema.ParsingBudget.Limit;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Compiles the patterns of a JSON Schema, which have JavaScript's syntax (ECMA-262). RE2/J matches in linear time. What
 * it does not support, such as look-ahead, goes to Java's engine, which could take hours without the
 * {@link ValidationBudget}.
 */
final class SchemaPattern {

    /** An escape. The first alternative is a surrogate pair. */
    private static final String ESCAPE =
            "\\\\(?:u[dD][89abAB]\\p{XDigit}{2}\\\\u[dD]\\p{XDigit}{3}|u\\p{XDigit}{4}|[upPx]\\{[\\w=]+}|c[a-zA-Z]|k<\\w+>|.)";

    /** An escape, a character class, the start of a named group, a quantifier in braces, or any other character. */
    private static final Pattern TOKEN = Pattern.compile(
            ESCAPE + "|\\[(?:\\[:[a-z]+:]|\\\\.|[^]\\\\])*+]|\\(\\?P?<\\w+>|\\{\\d+,?\\d*}|.", Pattern.DOTALL);

    private static final Pattern TOKEN_IN_CLASS = Pattern.compile(ESCAPE + "|\\[:[a-z]+:]|.", Pattern.DOTALL);

    /** A repeat that RE2/J expands. It leaves a count above 1,000 to Java's engine, which expands nothing. */
    private static final Pattern REPEAT = Pattern.compile("\\{(?:\\d+,)?(?<count>1000|\\d{1,3}),?}");

    /** The flags with which Python and Rust give {@code .} and {@code $} another meaning. */
    private static final Pattern LINE_FLAGS = Pattern.compile("\\(\\?[a-z]*[ms]");

    private static final Pattern ONLY_FLAGS = Pattern.compile("(?<!\\\\)\\(\\?[a-zA-Z-]*\\)");

    private static final String SPACE = "\\t-\\r\\x{2028}\\x{2029}\\x{feff}\\p{Zs}";

    /** The long names of Unicode categories, which neither engine knows. */
    private static final Map<String, String> CATEGORIES = Map.of(
            "Letter", "L",
            "Lowercase_Letter", "Ll",
            "Uppercase_Letter", "Lu",
            "Mark", "M",
            "Number", "N",
            "Decimal_Number", "Nd",
            "Symbol", "S",
            "Currency_Symbol", "Sc",
            "Separator", "Z",
            "Space_Separator", "Zs");

    private SchemaPattern() {}

    /** @throws PatternSyntaxException if neither engine supports the pattern */
    static RegularExpression compile(String regex) {
        String translated = translate(regex);
        try {
            var linear = com.google.re2j.Pattern.compile(translated);
            return text -> {
                ValidationBudget.spendOnLinearScan(text);
                return linear.matcher(text).find();
            };
        } catch (com.google.re2j.PatternSyntaxException _) {
            Pattern backtracking = Pattern.compile(translated);
            return text -> {
                try {
                    return backtracking.matcher(new CountedText(text)).find();
                } catch (StackOverflowError _) {
                    throw new ValidationBudget.ExceededException();
                }
            };
        }
    }

    /**
     * Spends what compiling a pattern costs. RE2/J writes out each repeat, so {@code (a{9}){9}} has 81 instructions.
     */
    static void reserve(String regex, ParsingBudget budget) {
        budget.spend(Limit.PATTERN_CHARACTERS, regex.length());
        // An empty group of flags, such as (?i), is no expression, so a repeat after it applies to the one before.
        String expressions = ONLY_FLAGS.matcher(regex).replaceAll("");
        boolean hasQuotes = regex.contains("\\Q"); // They may hide parentheses, so a repeat counts for all before it.
        Deque<Long> spentBeforeGroups = new ArrayDeque<>();
        long spent = 0;
        long last = 0;
        for (Matcher tokens = TOKEN.matcher(expressions); tokens.find(); ) {
            String token = tokens.group();
            Matcher repeat = REPEAT.matcher(token);
            long added = 1;
            if (repeat.matches()) {
                added = (hasQuotes ? spent : last) * Math.max(0, Integer.parseInt(repeat.group("count")) - 1);
                last += added;
            } else if (token.startsWith("(")) {
                spentBeforeGroups.push(spent);
            } else if (token.equals(")") && !spentBeforeGroups.isEmpty()) {
                last = spent + 1 - spentBeforeGroups.pop();
            } else {
                // Another quantifier may stand between an expression and its repeat.
                last = "*+?".contains(token) ? last + 1 : 1;
            }
            budget.spend(Limit.PATTERN_INSTRUCTIONS, added);
            spent += added;
        }
    }

    /** Checks a pattern in an event's data. RE2/J must not see it, because it expands nested repetitions in memory. */
    static boolean isValid(String regex) {
        try {
            Pattern.compile(translate(regex));
            return true;
        } catch (PatternSyntaxException _) {
            return false;
        }
    }

    /** Rewrites a pattern in the syntax that both engines share. */
    private static String translate(String regex) {
        boolean hasLineFlags = LINE_FLAGS.matcher(regex).find();
        return TOKEN.matcher(regex)
                .replaceAll(token -> Matcher.quoteReplacement(translateToken(token.group(), hasLineFlags)));
    }

    private static String translateToken(String token, boolean hasLineFlags) {
        return switch (token) {
            case "$" -> hasLineFlags ? token : "\\z"; // Java's $ also matches before a final line break.
            case "." -> hasLineFlags ? token : "[^\\n\\r\\x{2028}\\x{2029}]";
            case "{" -> "\\{";
            case "\\Z" -> "\\z";
            case "\\s" -> "[" + SPACE + "]";
            case "\\S" -> "[^" + SPACE + "]";
            case "[^]" -> "[\\s\\S]";
            case "[]" -> "[^\\s\\S]";
            default -> {
                if (token.startsWith("[") && token.endsWith("]")) {
                    yield "["
                            + TOKEN_IN_CLASS
                                    .matcher(token.substring(1))
                                    .replaceAll(member -> Matcher.quoteReplacement(translateInClass(member.group())));
                }
                yield token.startsWith("(?") ? "(?" + groupName(token) : translateEscape(token);
            }
        };
    }

    private static String translateInClass(String token) {
        return switch (token) {
            case "[", "&" -> "\\" + token; // Java would nest or intersect classes.
            case "\\b" -> "\\x08";
            case "\\s" -> SPACE;
            default -> translateEscape(token);
        };
    }

    private static String translateEscape(String token) {
        if (token.length() <= 2 || !token.startsWith("\\")) {
            return token.equals("\\0") ? "\\x00" : token.equals("\\v") ? "\\x0b" : token;
        }
        return switch (token.charAt(1)) {
            case 'c' -> "\\x%02x".formatted(token.charAt(2) % 32);
            case 'k' -> "\\k" + groupName(token);
            case 'u' -> {
                if (token.endsWith("}")) {
                    yield "\\x" + token.substring(2);
                }
                char first = (char) HexFormat.fromHexDigits(token, 2, 6);
                yield "\\x{%x}"
                        .formatted(
                                token.length() == 6
                                        ? (int) first
                                        : Character.toCodePoint(first, (char) HexFormat.fromHexDigits(token, 8, 12)));
            }
            case 'p', 'P' -> {
                String written = token.substring(Math.max(3, token.indexOf('=') + 1), token.length() - 1);
                String name = CATEGORIES.getOrDefault(written, written);
                yield token.substring(0, 3) + (name.length() <= 2 ? name : "Is" + name) + "}";
            }
            default -> token;
        };
    }

    /** Encodes the name in angle brackets, because Java allows no underscore in it. */
    private static String groupName(String token) {
        byte[] name = token.substring(token.indexOf('<')).getBytes(StandardCharsets.UTF_8);
        return "<g" + HexFormat.of().formatHex(name) + ">";
    }

    private record CountedText(String text) implements CharSequence {

        @Override
        public char charAt(int index) {
            ValidationBudget.spend(1);
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return new CountedText(text.substring(start, end));
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
