package dev.eventreceipts.outbound.listener;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.cloudevent.OwnEvents;
import dev.eventreceipts.core.contract.AcceptedVersion;
import dev.eventreceipts.core.contract.Binding;
import dev.eventreceipts.core.contract.Condition;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractPart;
import dev.eventreceipts.core.contract.Field;
import dev.eventreceipts.core.contract.Ordering;
import dev.eventreceipts.core.producer.CloudEventsProducer;
import dev.eventreceipts.core.producer.Producer;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.producer.Provider;
import dev.eventreceipts.core.provider.PayloadStyle;
import dev.eventreceipts.core.schema.InvalidContractException;
import dev.eventreceipts.support.host.Host;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.Assert;

/** Turns a listener's annotation and record into a contract. */
final class ListenerContractFactory {

    private static final Logger log = LoggerFactory.getLogger(ListenerContractFactory.class);

    private ListenerContractFactory() {}

    /**
     * @param listener the class of the method's bean
     * @param payloadType null if the method has no parameter for Jackson, and therefore reads no fields
     * @param stripeTypes the types of those parameters that belong to stripe-java
     * @throws IllegalArgumentException if the annotation or the record is invalid; the message explains the fix
     * @throws InvalidContractException if the contract contradicts itself
     */
    static ConsumerContract declare(
            WebhookListener annotation,
            Class<?> listener,
            @Nullable Type payloadType,
            List<Class<?>> stripeTypes,
            boolean takesJsonNode,
            ProducerRegistry configured,
            Host host) {
        Assert.isTrue(ConsumerContract.ID.matcher(annotation.id()).matches(), "its id " + ConsumerContract.ID_RULE);
        List<Producer> producers = findProducers(annotation, configured);
        JacksonBinding binding = payloadType == null
                ? null
                : new JacksonBinding(
                        annotation.id(), listener, payloadType, findStyle(annotation, producers, host), host);
        List<Condition> conditions = Stream.of(annotation.when())
                .map(ListenerContractFactory::parseCondition)
                .toList();
        List<String> key = keyOf(annotation);
        List<Field> fields = binding == null ? List.of() : binding.fields(conditions, key, annotation.orderBy());
        if (key.contains("subject")
                && fields.stream().noneMatch(field -> field.name().equals("subject"))) {
            producers.forEach(producer -> warnIfWithoutSubject(annotation.id(), producer));
        }
        List<AcceptedVersion> versions = stripeTypes.isEmpty()
                ? findVersions(annotation, producers)
                : StripeBinding.findVersions(AcceptedVersion.fromNames(List.of(annotation.versions())));
        Binding ofJson = takesJsonNode && fields.isEmpty() ? new JsonBodyBinding(annotation.id(), binding) : binding;
        var part = new ContractPart(
                List.of(annotation.type()),
                conditions,
                addDataschema(annotation, versions),
                fields,
                stripeTypes.isEmpty() ? ofJson : new StripeBinding(annotation, stripeTypes, binding, producers),
                false);
        return new ConsumerContract(
                annotation.id(),
                List.of(annotation.from()),
                parseResultVersion(annotation.resultVersion()),
                orderingOf(annotation),
                annotation.id(),
                List.of(part));
    }

    private static int parseResultVersion(String text) {
        Assert.isTrue(
                text.strip().matches("[1-9]\\d{0,8}"),
                () -> "resultVersion = \"%s\" must be a number from 1 to 999999999".formatted(text));
        return Integer.parseInt(text.strip());
    }

    private static List<AcceptedVersion> addDataschema(WebhookListener annotation, List<AcceptedVersion> versions) {
        if (annotation.dataschema().isEmpty()) {
            return versions;
        }
        if (annotation.dataschema().equals(AcceptedVersion.ANY_DATASCHEMA) && !versions.isEmpty()) {
            return versions.stream()
                    .map(each -> each.withDataschema(AcceptedVersion.ANY_DATASCHEMA))
                    .toList();
        }
        AcceptedVersion version = versions.isEmpty() ? AcceptedVersion.FIRST : versions.getFirst();
        Assert.isTrue(
                versions.size() <= 1 && !version.isPattern(),
                "a dataschema identifies one version, so versions must be neither a list nor a pattern. Write one method for each dataschema, with the same id");
        return List.of(version.withDataschema(annotation.dataschema()));
    }

    private static void warnIfWithoutSubject(String listener, Producer producer) {
        if (producer instanceof Provider provider && provider.definition().subject() == null) {
            log.warn(
                    "The listener {} orders by subject, but the definition of {} has no subject, so the listener rejects all events of that producer. Name a component of its record as the key instead",
                    listener,
                    producer.name());
        }
    }

    private static @Nullable Ordering orderingOf(WebhookListener annotation) {
        String by = annotation.orderBy().isEmpty() ? null : annotation.orderBy();
        List<String> key = keyOf(annotation);
        Assert.isTrue(annotation.keyScope().matches("source|all"), "keyScope must be \"source\" or \"all\"");
        Ordering.Scope scope = annotation.keyScope().equals("all") ? Ordering.Scope.ALL : null;
        if (key.isEmpty()) {
            Assert.isTrue(scope == null, "keyScope needs a key, as in key = \"customer\"");
            Assert.isTrue(
                    annotation.order() == EventOrder.ONE_AT_A_TIME && by == null,
                    "order and orderBy need a key, as in key = \"customer\"");
            return null;
        }
        return new Ordering(key, annotation.order(), by, scope);
    }

    /** Returns the parts of the listener's key. One empty string, as from an empty placeholder, means no key. */
    static List<String> keyOf(WebhookListener annotation) {
        List<String> key = List.of(annotation.key());
        return key.equals(List.of("")) ? List.of() : key;
    }

    /** The producers that can reach the listener. */
    private static List<Producer> findProducers(WebhookListener annotation, ProducerRegistry configured) {
        if (annotation.from().length == 0) {
            List<Producer> all = readsOnlyNotifications(annotation) ? List.of() : configured.all();
            Assert.isTrue(
                    all.size() <= 1,
                    () -> ("from is missing, and each of the producers %s could send its types. Name those that the"
                                    + " listener trusts, as in from = \"<name>\"")
                            .formatted(configured.names()));
            return all;
        }
        return Stream.of(annotation.from())
                .map(name -> configured
                        .find(name)
                        .orElseThrow(() -> new IllegalArgumentException(
                                "there is no producer %1$s. Set event-receipts.producers.%1$s.secrets, or name one of %2$s"
                                        .formatted(name, configured.names()))))
                .toList();
    }

    private static boolean readsOnlyNotifications(WebhookListener annotation) {
        return Stream.of(annotation.type()).allMatch(OwnEvents::isOwnType);
    }

    private static PayloadStyle findStyle(WebhookListener annotation, List<Producer> producers, Host host) {
        if (producers.isEmpty()) {
            return readsOnlyNotifications(annotation) ? PayloadStyle.PLAIN.orCamelCase() : PayloadStyle.PLAIN;
        }
        boolean hasNamingStrategy = PayloadMapper.hasNamingStrategy(host);
        Set<PayloadStyle> styles = producers.stream()
                .map(producer -> producer instanceof Provider provider
                        ? provider.definition().payload()
                        : PayloadStyle.PLAIN)
                .map(style -> hasNamingStrategy ? style : style.orCamelCase())
                .collect(Collectors.toSet());
        Assert.isTrue(styles.size() <= 1, () -> describeDifferentStyles(producers));
        return styles.iterator().next();
    }

    private static String describeDifferentStyles(List<Producer> producers) {
        List<String> names = producers.stream().map(Producer::name).toList();
        Producer example = producers.stream()
                .filter(CloudEventsProducer.class::isInstance)
                .findFirst()
                .orElse(producers.getFirst());
        return "the producers %s write their payloads in different styles. Name only producers of one style, as in from = \"%s\""
                .formatted(names, example.name());
    }

    private static List<AcceptedVersion> findVersions(WebhookListener annotation, List<Producer> producers) {
        if (annotation.versions().length > 0) {
            return AcceptedVersion.fromNames(List.of(annotation.versions()));
        }
        for (Producer producer : producers) {
            Assert.isTrue(
                    !sendsApiVersion(producer),
                    () -> producer.name() + " sends its API version. Write the version that your endpoint uses, or a"
                            + " pattern, as in versions = \"*.<release>\"");
        }
        return List.of();
    }

    private static boolean sendsApiVersion(Producer producer) {
        return producer instanceof Provider provider && provider.definition().schemaVersion() != null;
    }

    private static Condition parseCondition(String condition) {
        try {
            return Condition.parse(condition);
        } catch (InvalidContractException e) {
            throw new IllegalArgumentException("when = \"%s\" %s".formatted(condition, e.problem()), e);
        }
    }
}
