package dev.eventreceipts.core.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatObject;

import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.GeneratedChange.GeneratedField;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.outbound.listener.GeneratedListener;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Combines the features of contract files at random, and checks what must hold for every combination. Add a new feature
 * to {@link GeneratedChange}. {@code -Dchange.seed=} repeats a run, and {@code -Dchange.cases=} sets its length.
 */
public class ChangePropertyTests {

    private static final long SEED = Long.getLong("change.seed", new Random().nextLong());
    private static final int CASES = Integer.getInteger("change.cases", 1_500);

    private final Random random = new Random(SEED);

    @BeforeAll
    static void printSeed() {
        System.out.println("change.seed=" + SEED);
    }

    @Test
    void repairedChangeChangesNothing() {
        Set<String> outcomes = new HashSet<>();
        for (int i = 0; i < CASES; i++) {
            var change = new GeneratedChange(random);
            ConsumerContract contract = change.contract();

            JsonNode before = observe(change, contract, change.event(1));
            JsonNode after = observe(change, contract, change.event(2));

            assertThatObject(after)
                    .as(describe(change))
                    .usingComparator((one, other) -> JsonValues.same(one, other) ? 0 : 1)
                    .isEqualTo(before);
            outcomes.add(before.get("outcome").asString());
        }
        assertThat(outcomes).containsExactlyInAnyOrder("accepted", "filtered", "rejected");
    }

    @Test
    void unknownVersionIsAlwaysRejected() {
        for (int i = 0; i < CASES / 5; i++) {
            var change = new GeneratedChange(random);

            assertThat(change.contract().verdict(change.event(3)))
                    .as(describe(change))
                    .isInstanceOf(Verdict.Rejected.class);
        }
    }

    @Test
    void unreadableRequiredFieldOrComparedValueRejectsTheEventUnlessSomethingElseFiltersIt() {
        for (int i = 0; i < CASES; i++) {
            var change = new GeneratedChange(random);
            GeneratedField field = random.nextInt(3) == 0 ? change.unread : change.fields.get(0);
            if (field.isNeeded()) {
                field.damage();
                assertRejectedUnlessSomethingElseFilters(change, field, 1 + i % 2);
            }
        }
    }

    @Test
    void conditionThatIsCopiedToTheSecondDocumentDoesNotGuessAMovedValue() {
        for (int i = 0; i < CASES / 2; i++) {
            var change = new GeneratedChange(random);
            if (change.copyConditions()) {
                assertRejectedUnlessSomethingElseFilters(change, change.unread, 2);
            }
        }
    }

    @Test
    void renamedRequiredPropertyOfARecordOrAJavaBeanRejectsTheEvent() {
        for (int i = 0; i < CASES / 15; i++) {
            var listener = new GeneratedListener(random, random.nextInt(4));

            assertOnlyChangeIsRejected(listener, listener.event("total", "couponCode"), "amountPaid");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void otherSpellingOfAnOptionalPropertyRejectsTheEvent(int depth) {
        for (int i = 0; i < CASES / 50; i++) {
            var listener = new GeneratedListener(random, depth);
            String spelling = respell("couponCode");

            assertOnlyChangeIsRejected(listener, listener.event("amountPaid", spelling), spelling);
        }
    }

    private String respell(String name) {
        var spelling = new StringBuilder();
        for (char letter : name.toCharArray()) {
            spelling.append(List.of("", "", "", "_", "-").get(random.nextInt(5)))
                    .append(random.nextBoolean() ? Character.toUpperCase(letter) : Character.toLowerCase(letter));
        }
        return name.contentEquals(spelling) || spelling.charAt(0) == '_' ? respell(name) : spelling.toString();
    }

    private static void assertOnlyChangeIsRejected(GeneratedListener listener, ValidEvent changed, String named) {
        ConsumerContract contract = listener.contract();
        String description = "-Dchange.seed=%s%n%s%n%s".formatted(SEED, listener, changed.json());

        assertThat(contract.verdict(listener.event("amountPaid", "unread")))
                .as(description)
                .isInstanceOf(Verdict.Accepted.class);
        assertThat(contract.verdict(changed))
                .as(description)
                .isInstanceOf(Verdict.Rejected.class)
                .asString()
                .contains(named);
    }

    private static void assertRejectedUnlessSomethingElseFilters(
            GeneratedChange change, GeneratedField field, int version) {
        if (change.contract().verdict(change.event(version)) instanceof Verdict.Accepted accepted) {
            assertThat(accepted.isFiltered()).as(describe(change)).isTrue();
            assertThat(change.findNeededValue(accepted.filteredBy()))
                    .as(describe(change))
                    .isNotSameAs(field);
        }
    }

    /** What the consumer and its target get of an event. For a target, an absent value and null mean the same. */
    private static JsonNode observe(GeneratedChange change, ConsumerContract contract, ValidEvent event) {
        Verdict verdict = contract.verdict(event);
        ObjectNode observed = observe(verdict);
        if (verdict instanceof Verdict.Accepted accepted && !accepted.isFiltered()) {
            JsonNode sent = AdaptedData.adapt(event, contract, accepted.projection(), accepted.adaptations())
                    .json();
            ArrayNode values = observed.putArray("sent");
            change.fields.forEach(
                    field -> values.add(sent.at(field.pointer).isMissingNode() ? null : sent.at(field.pointer)));
        }
        return observed;
    }

    /** The parts of a verdict that a repaired change must not affect. */
    public static ObjectNode observe(Verdict verdict) {
        ObjectNode observed = JsonNodeFactory.instance.objectNode();
        if (!(verdict instanceof Verdict.Accepted accepted)) {
            return observed.put("outcome", "rejected");
        }
        return observed.put("outcome", accepted.isFiltered() ? "filtered" : "accepted")
                .put("key", String.valueOf(accepted.key()))
                .set("projection", JsonValues.parse(accepted.projection()));
    }

    private static Supplier<String> describe(GeneratedChange change) {
        return () -> "-Dchange.seed=%s%n%s".formatted(SEED, change);
    }
}
