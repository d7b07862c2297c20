package dev.eventreceipts.core.contract;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ConcurrentLruCache;

/** Recognizes a version in an event type, so that {@code pay.v1} and {@code pay.v2} can be related. */
public final class TypeVersion {

    /**
     * A separator, a {@code v} and a number, such as {@code .v2}, {@code _V2}, {@code .v1.1} or {@code .v2beta1}; or
     * {@code V2} after a lowercase letter. A number alone is no version, because it is as often a status or a step.
     */
    private static final String VERSION =
            "(?:(?<=.)[._:/@-][vV]|(?<=[a-z])V)(?<numbers>\\d{1,9}(?:[._]\\d+){0,2})(?<draft>-?(?:alpha|beta)\\d*)?";

    private static final Pattern SUFFIX = Pattern.compile(VERSION + "$");

    /** Eventarc has the version in the middle, as in {@code google.cloud.storage.object.v1.finalized}. */
    private static final Pattern STEP = Pattern.compile(VERSION + "(?=$|[._:/@-])");

    /** CDEvents ends its types with a semantic version, as in {@code dev.cdevents.build.started.0.2.0}. */
    private static final Pattern SEMANTIC = Pattern.compile("\\.(?<numbers>\\d+\\.\\d+\\.\\d+)(?<draft>-\\w+)?$");

    /** A longer type counts as unrelated, because a rejection stores only so much of it, and senders choose it. */
    private static final int MAX_LENGTH = 250;

    /** Deliveries compare their types with those of each consumer in strict order. */
    private static final ConcurrentLruCache<String, Parts> PARTS = new ConcurrentLruCache<>(1_024, Parts::of);

    private TypeVersion() {}

    /** Returns the type without its version suffix, or the type itself if it has none. */
    public static String stripSuffix(String type) {
        return SUFFIX.matcher(type).replaceFirst("");
    }

    /** Whether a type names a version anywhere. */
    static boolean isIn(String type) {
        return Parts.of(type).isNamed();
    }

    /** Whether a type names the major version of a value such as {@code 2}, {@code v2} or {@code 2.1}. */
    static boolean names(String type, String version) {
        return STEP.matcher(type).find()
                && version.matches("(?i)v?" + Parts.of(type).numbers()[0] + "(\\.\\d+){0,2}");
    }

    /** Whether two types differ only in their version, and the first has the lower one. */
    static boolean precedes(String older, String newer) {
        if (older.length() > MAX_LENGTH || newer.length() > MAX_LENGTH) {
            return false;
        }
        Parts first = PARTS.get(older);
        Parts second = PARTS.get(newer);
        return first.name().equals(second.name()) && Parts.ORDER.compare(first, second) < 0;
    }

    /**
     * A type, split at its version. A type without one has the version 1.
     *
     * @param draft such as {@code beta1}; null for a final version, which follows its drafts
     */
    private record Parts(
            String name, String version, @Nullable String draft, boolean isNamed) {

        static final Comparator<Parts> ORDER = Comparator.comparing(Parts::numbers, Arrays::compare)
                .thenComparing(Parts::draft, Comparator.nullsLast(Comparator.naturalOrder()));

        static Parts of(String type) {
            return Stream.of(STEP.matcher(type), SEMANTIC.matcher(type))
                    .filter(Matcher::find)
                    .findFirst()
                    .map(found -> {
                        String version = found.group("numbers");
                        String draft = found.group("draft");
                        return new Parts(found.replaceAll(""), version, draft, true);
                    })
                    .orElse(new Parts(type, "1", null, false));
        }

        BigInteger[] numbers() {
            return Stream.of(version.split("[._]")).map(BigInteger::new).toArray(BigInteger[]::new);
        }
    }
}
