package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.cloudevent.OwnEvents;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractYaml;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.producer.Provider;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.core.schema.InvalidContractException;
import java.util.List;
import org.springframework.stereotype.Component;

/**
 * The consumers that {@code forward-to} declares. Each subscribes to all events of its producer, and reads no field. A
 * file with the same id replaces it, for example to filter or to order the events.
 */
@Component
public class ForwardContractSource implements ContractSource, DeclarationCheck {

    private static final String CONTRACT = """
            id: %1$s
            from: ["%2$s"]
            types: ["*"]
            versions: ["*"]
            reads: []
            deliver-to: %1$s
            """;

    private static final String BATCH_CONFLICT = "the consumer %1$s would not get the single events of %2$s, because"
            + " forward-to keeps each batch whole, as one event of the type batch. ";
    private static final String USE_TWO_PRODUCERS =
            "Configure two producers, each with its own endpoint at the provider:"
                    + " %2$s with forward-to, and another one without it. In the consumer's from, list its producers without %2$s";
    private static final String FORWARD_ALL_TYPES = "Write types: [\"*\"], and select the types at the provider";

    private final ProducerRegistry producers;
    private final FileContractSource files;

    ForwardContractSource(ProducerRegistry producers, FileContractSource files) {
        this.producers = producers;
        this.files = files;
    }

    /** The id of the consumer that forwards a producer's events. Its target has this name too. */
    public static String idOf(String producer) {
        return ConsumerContract.FORWARD_PREFIX + producer;
    }

    @Override
    public List<Declaration> declarations() {
        return producers.forwardUrls().keySet().stream()
                .filter(producer -> !isInFile(idOf(producer)))
                .map(this::declare)
                .toList();
    }

    /** Whether {@code forward-to} declares this consumer if no file does. */
    boolean isForwardingConsumer(String consumer) {
        return producers.forwardUrls().keySet().stream()
                .anyMatch(producer -> idOf(producer).equals(consumer));
    }

    private boolean isInFile(String consumer) {
        return files.declarations().stream()
                .anyMatch(file -> file.contract().id().equals(consumer));
    }

    private Declaration declare(String producer) {
        String origin = "event-receipts.producers." + producer + ".forward-to";
        String text = CONTRACT.formatted(idOf(producer), producer);
        return new Declaration(new ContractYaml(origin, text).read(files.schemas()), text, origin);
    }

    @Override
    public void checkCompatible(Declaration declaration) {
        ConsumerContract contract = declaration.contract();
        for (Provider provider : producers.providers()) {
            boolean hasWholeBatches =
                    provider.forwardTo() != null && provider.definition().forwardsWholeBatches();
            if (hasWholeBatches && needsSingleEvents(contract, provider.name())) {
                String fix = forwards(contract, provider.name()) ? FORWARD_ALL_TYPES : USE_TWO_PRODUCERS;
                throw new InvalidContractException(
                        declaration.origin(), (BATCH_CONFLICT + fix).formatted(contract.id(), provider.name()));
            }
        }
    }

    /**
     * Whether a consumer would miss events if the producer's batches were kept whole, instead of being split into
     * single events. A provider's types are not known in advance, so a subscription to any type counts, except the
     * batch type and the receiver's own types.
     */
    public static boolean needsSingleEvents(ConsumerContract contract, String producer) {
        if (forwards(contract, producer) && contract.types().contains("*")) {
            return false;
        }
        boolean readsProducer = contract.from().isEmpty() || contract.from().contains(producer);
        return readsProducer
                && contract.types().stream()
                        .anyMatch(type -> !OwnEvents.isOwnType(type) && !type.equals(ProviderDefinition.BATCH_TYPE));
    }

    private static boolean forwards(ConsumerContract contract, String producer) {
        return idOf(producer).equals(contract.deliverTo());
    }

    @Override
    public String origin() {
        return "forward-to";
    }
}
