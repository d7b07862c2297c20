package dev.eventreceipts.outbound.listener;

import dev.eventreceipts.NonRetryableEventException;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.AcceptedVersion;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractPart;
import dev.eventreceipts.core.contract.Ordering;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.revision.Declaration;
import dev.eventreceipts.outbound.sender.Handler;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The {@link WebhookListener} methods with one id. They are one consumer, and an event's type and version choose among
 * them.
 */
final class Listener implements Handler {

    /**
     * Orders the parts of the contract (one per method) by type and then by version. The methods' names are ignored, so
     * that renaming a method does not change the stored contract.
     */
    private static final Comparator<ContractPart> ORDER_OF_PARTS = Comparator.comparing(
                    (ContractPart part) -> part.types().toString())
            .thenComparing(
                    part -> part.acceptedVersions().getFirst(),
                    Comparator.comparingLong(AcceptedVersion::version).thenComparing(AcceptedVersion::nameOrNumber));

    /** The methods, sorted so that each has the same index as its part of the contract. */
    private final List<ListenerMethod> methods;

    private final ConsumerContract contract;

    /**
     * @throws InvalidSetupException if two of the methods overlap, or differ in an attribute that belongs to the
     *     consumer
     */
    Listener(List<ListenerMethod> methods) {
        this.methods = methods.stream()
                .sorted(Comparator.comparing(ListenerMethod::part, ORDER_OF_PARTS))
                .toList();
        for (int i = 0; i < methods.size(); i++) {
            for (ListenerMethod earlier : this.methods.subList(0, i)) {
                checkTogether(earlier, this.methods.get(i));
            }
        }
        this.contract = ConsumerContract.combine(
                this.methods.stream().map(ListenerMethod::contract).toList());
    }

    private static void checkTogether(ListenerMethod first, ListenerMethod second) {
        ConsumerContract one = first.contract();
        ConsumerContract other = second.contract();
        String both = "The methods %s and %s have the same id, %s, "
                .formatted(first.beanMethod(), second.beanMethod(), one.id());
        if (one.overlaps(other)) {
            throw new InvalidSetupException(
                    both
                            + "and some event matches both: %s, and %s."
                                    .formatted(
                                            first.part().describeEvents(),
                                            second.part().describeEvents()),
                    "Give them different types or versions; a different when or dataschema is not enough. Use another id only for other work on the same events, never for another version.");
        }
        findDifferentAttribute(first, second).ifPresent(attribute -> {
            throw new InvalidSetupException(
                    both + "but differ in " + attribute + ".",
                    "Methods with one id are one consumer, so only their type, versions, dataschema and when may differ. Give both the same "
                            + attribute + ".");
        });
        one.findForgottenWhen(other)
                .or(() -> first.part().findWhenForgottenSince(second.part()))
                .or(() -> second.part().findWhenForgottenSince(first.part()))
                .ifPresent(problem -> {
                    throw new InvalidSetupException(both + "but the attribute when " + problem + ".");
                });
        Optional.ofNullable(one.order())
                .flatMap(order -> order.findKeyReadByOnlyOne(first.part(), second.part()))
                .ifPresent(key -> {
                    throw new InvalidSetupException(
                            both + "but only one of them has a record with the key " + key + ".",
                            "Give each record a component " + key
                                    + ". If the field has another name in the event, add @JsonAlias or @At to that component.");
                });
    }

    private static Optional<String> findDifferentAttribute(ListenerMethod first, ListenerMethod second) {
        Map<String, Object> others = attributesOfConsumer(second);
        return attributesOfConsumer(first).entrySet().stream()
                .filter(attribute -> !attribute.getValue().equals(others.get(attribute.getKey())))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** The attributes that belong to the consumer, and not to one of its methods. */
    private static Map<String, Object> attributesOfConsumer(ListenerMethod method) {
        Optional<Ordering> order = Optional.ofNullable(method.contract().order());
        Map<String, Object> attributes = new LinkedHashMap<>();
        attributes.put("from", Set.copyOf(method.contract().from()));
        attributes.put("resultVersion", method.contract().resultVersion());
        attributes.put("key", order.map(Ordering::key));
        attributes.put("keyScope", order.map(Ordering::scope));
        attributes.put("order", order.map(Ordering::mode));
        attributes.put("orderBy", order.map(Ordering::by));
        attributes.put("timeout", method.limits().timeout());
        attributes.put("batchSize", Optional.ofNullable(method.limits().batchSize()));
        attributes.put("maxAttempts", method.limits().maxAttempts());
        attributes.put("backoff", method.limits().backoff());
        attributes.put("concurrency", Optional.ofNullable(method.limits().concurrency()));
        attributes.put("noRetryFor", method.limits().noRetryFor());
        return attributes;
    }

    ConsumerContract contract() {
        return contract;
    }

    Declaration declaration() {
        return Declaration.ofListener(
                contract, methods.stream().map(ListenerMethod::toString).toList());
    }

    @Override
    public String name() {
        return contract.id();
    }

    @Override
    public List<BeanMethod> methods() {
        return methods.stream().map(ListenerMethod::beanMethod).toList();
    }

    @Override
    public Limits limits() {
        return methods.getFirst().limits();
    }

    /**
     * Prepares one call of each method that has events. Their order does not matter, because a batch has at most one
     * event for each key.
     */
    @Override
    public Call prepare(List<Input> inputs) {
        Map<ListenerMethod, List<ListenerMethod.Accepted>> byMethod = new LinkedHashMap<>();
        for (Input input : inputs) {
            ListenerMethod.Accepted event = accept(input);
            int part = contract.parts().indexOf(contract.partFor(input.event()));
            byMethod.computeIfAbsent(methods.get(part), _ -> new ArrayList<>()).add(event);
        }
        List<Call> calls = new ArrayList<>();
        byMethod.forEach((method, events) -> calls.add(method.prepare(events)));
        return () -> {
            for (Call call : calls) {
                call.run();
            }
        };
    }

    /**
     * Validates the event again, against this instance's own code. The event may have been recorded before a record
     * changed, or for a method that only another release has.
     */
    private ListenerMethod.Accepted accept(Input input) {
        Receipt receipt = input.receipt();
        ValidEvent event = input.event();
        if (!contract.subscribesTo(event.type(), receipt.producer())) {
            throw new NonRetryableEventException(name() + " no longer subscribes to this type from this producer.");
        }
        if (contract.mistakesVersion(event, receipt.schemaVersion())) {
            throw new NonRetryableEventException(
                    name() + " has no method for the dataschema with which this event was recorded.");
        }
        return switch (contract.verdict(event)) {
            case Verdict.Rejected rejected ->
                throw new NonRetryableEventException(
                        rejected.violations().getFirst().detail());
            case Verdict.Accepted skipped
            when skipped.isFiltered() ->
                throw new NonRetryableEventException(name() + " now handles only events with " + skipped.filteredBy());
            case Verdict.Accepted accepted -> new ListenerMethod.Accepted(receipt, event, accepted);
        };
    }
}
