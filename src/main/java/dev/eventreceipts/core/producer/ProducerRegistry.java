package dev.eventreceipts.core.producer;

import dev.eventreceipts.core.cloudevent.OwnEvents;
import dev.eventreceipts.core.provider.ProviderDefinition;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * The configured producers. Lookups accept {@code null}, because a delivery has no producer while none is configured. A
 * stored event may also name a producer that has since been removed.
 */
@Component
public class ProducerRegistry {

    private final Map<String, Producer> byName = new LinkedHashMap<>();
    private final Set<String> ownOnBroker = new HashSet<>();
    private final Set<String> withDefaultSource = new HashSet<>();

    /** The name of the one producer that lists no sources, if any. */
    private final @Nullable String withoutSources;

    public ProducerRegistry(ProducerProperties properties) {
        properties.producers().forEach((name, entry) -> {
            byName.put(name, entry.toProducer());
            if (entry.isOwnOnBroker(properties.topics())) {
                ownOnBroker.add(name);
            }
            if (entry.hasDefaultSource()) {
                withDefaultSource.add(name);
            }
        });
        this.withoutSources = properties.producers().values().stream()
                .filter(entry -> entry.effectiveSources().isEmpty())
                .map(ProducerProperties.Entry::name)
                .findFirst()
                .orElse(null);
    }

    public Set<String> names() {
        return Collections.unmodifiableSet(byName.keySet());
    }

    public List<Producer> all() {
        return List.copyOf(byName.values());
    }

    public List<Provider> providers() {
        return allOf(Provider.class);
    }

    public List<CloudEventsProducer> cloudEventsProducers() {
        return allOf(CloudEventsProducer.class);
    }

    private <T extends Producer> List<T> allOf(Class<T> kind) {
        return byName.values().stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    public Optional<Producer> find(@Nullable String name) {
        return Optional.ofNullable(byName.get(name));
    }

    public Optional<Provider> findProvider(@Nullable String name) {
        return byName.get(name) instanceof Provider provider ? Optional.of(provider) : Optional.empty();
    }

    /** How a provider's webhooks look; null unless the producer is a provider. */
    public @Nullable ProviderDefinition definitionOf(@Nullable String name) {
        return findProvider(name).map(Provider::definition).orElse(null);
    }

    /** Whether this is a provider whose source follows from its name, because none is configured. */
    public boolean hasDefaultSource(String name) {
        return withDefaultSource.contains(name);
    }

    public boolean isProvider(@Nullable String name) {
        return findProvider(name).isPresent();
    }

    /**
     * Whether a contract's {@code from} may admit webhooks. An empty list admits every producer, and an unknown name
     * may be a provider of another instance.
     */
    public boolean mayIncludeProvider(List<String> from) {
        return (from.isEmpty() ? names() : from)
                .stream().anyMatch(name -> isProvider(name) || !byName.containsKey(name));
    }

    /**
     * Whether this is a team's own producer on a broker: it has a topic or {@code in-process}, and is not a known
     * provider whose webhooks the broker merely passes on.
     */
    public boolean isOwnOnBroker(@Nullable String name) {
        return ownOnBroker.contains(name);
    }

    /**
     * Finds the producer that has listed a {@code WebHook-Request-Origin} (CloudEvents webhooks 1.0.2 section 4). If
     * several have, returns the one with the lowest rate limit.
     */
    public Optional<Producer> findByOrigin(String origin) {
        return byName.values().stream()
                .filter(producer -> producer.access().origins().stream().anyMatch(origin::equalsIgnoreCase))
                .min(Comparator.comparing(
                        producer -> producer.access().eventsPerMinute(),
                        Comparator.nullsLast(Comparator.naturalOrder())));
    }

    /**
     * Whether the current configuration allows a producer to use a source. A stored input may name a producer that has
     * been removed. That producer may use only the sources that belong to no other.
     *
     * @param source null if the event's source could not be read
     */
    public boolean maySend(@Nullable String name, @Nullable String source) {
        if (name == null || source == null || name.equals(OwnEvents.PRODUCER)) {
            return true;
        }
        Producer producer = byName.get(name);
        if (producer == null) {
            return withoutSources == null && !isReserved(source);
        }
        if (name.equals(withoutSources)) {
            return !isReserved(source);
        }
        if (producer instanceof CloudEventsProducer && belongsToProviderOrReceiver(source)) {
            return producer.sources().contains(source); // A prefix such as urn: must not include these sources.
        }
        return producer.maySend(source);
    }

    private boolean isReserved(String source) {
        return belongsToProviderOrReceiver(source)
                || byName.values().stream()
                        .anyMatch(other -> !other.name().equals(withoutSources) && other.maySend(source));
    }

    /**
     * Whether a source belongs to a provider or to the receiver itself. Every source with the providers' default prefix
     * counts, because another instance may have a provider that this instance lacks.
     */
    private boolean belongsToProviderOrReceiver(String source) {
        return source.startsWith(Provider.SOURCE_PREFIX)
                || source.equals(OwnEvents.SOURCE)
                || byName.values().stream().anyMatch(other -> other instanceof Provider && other.maySend(source));
    }

    /** Whether a producer has the setting {@code acknowledge-rejected}. */
    public boolean acknowledgesRejected(@Nullable String name) {
        return byName.get(name) instanceof CloudEventsProducer producer && producer.acknowledgesRejected();
    }

    /** Whether the producer sends its {@code ce-} headers over HTTP without percent-encoding them. */
    public boolean sendsRawHeaders(@Nullable String name) {
        return byName.get(name) instanceof CloudEventsProducer producer && !producer.encodesHeaders();
    }

    /** The URL of each provider that has {@code forward-to}, without a tenant, by the provider's name. */
    public Map<String, String> forwardUrls() {
        Map<String, String> urls = new TreeMap<>();
        providers().forEach(provider -> urls.computeIfAbsent(provider.name(), _ -> provider.forwardUrlOf(null)));
        return urls;
    }
}
