package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.EventInterceptor;
import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.producer.Provider;
import dev.eventreceipts.core.producer.ProviderSecretResolver;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.ForwardContractSource;
import dev.eventreceipts.outbound.attempt.Target;
import dev.eventreceipts.outbound.outbox.OutboxStore;
import dev.eventreceipts.outbound.sender.TargetProperties.TargetSettings;
import dev.eventreceipts.outbound.worker.Sender;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.InvalidSetupException;
import dev.eventreceipts.support.host.TestIsolation;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/** Creates a {@link Sender} for each target. */
@Component
class SenderRegistry implements Sender.Source, AutoCloseable {

    private final Map<Target, Sender> byTarget = new LinkedHashMap<>();

    /** Each handler of the application is a target, even without settings, and so is each {@code forward-to}. */
    @Bean
    @Primary
    static TargetProperties allTargets(
            TargetProperties configured, ProducerRegistry producers, List<Handler.Source> sources) {
        Set<String> retrying = producers.providers().stream()
                .filter(provider -> provider.definition().retries())
                .map(Provider::name)
                .collect(Collectors.toSet());
        return configured.withForwards(producers.forwardUrls(), retrying).withHandlers(findHandlers(sources));
    }

    private static Map<String, Handler> findHandlers(List<Handler.Source> sources) {
        Map<String, Handler> byName = new LinkedHashMap<>();
        for (Handler.Source source : sources) {
            for (Handler handler : source.handlers()) {
                if (byName.put(handler.name(), handler) != null) {
                    throw new InvalidSetupException(
                            "The listener " + handler.name() + " has the name of an EventHandler bean as its id.",
                            "Change the id of the listener, or rename the bean.");
                }
            }
        }
        return byName;
    }

    SenderRegistry(
            TargetProperties properties,
            List<Handler.Source> sources,
            ContractRegistry contracts,
            CloudEventReader reader,
            ProducerRegistry producers,
            ProviderSecretResolver secrets,
            Host host,
            TestIsolation isolation,
            HeldBackMessages heldBack,
            DataSource dataSource,
            Database database,
            OutboxStore outboxStore,
            JsonMapper json,
            Clock clock) {
        Map<String, Forwarder> forwarders = new HashMap<>();
        for (Provider provider : producers.providers()) {
            if (provider.forwardTo() != null) {
                forwarders.put(ForwardContractSource.idOf(provider.name()), new Forwarder(provider, secrets, clock));
            }
        }
        List<TargetSettings> handlers = new ArrayList<>();
        for (TargetSettings target : properties.targets().values()) {
            if (target.url() != null) {
                SslBundles bundles = host.find(SslBundles.class).orElseGet(DefaultSslBundleRegistry::new);
                Forwarder forwarder = forwarders.get(target.name());
                boolean isHeldBack = forwarder == null
                        ? isolation.holdsBackUrl("targets", target.name(), "url")
                        : isolation.holdsBackUrl("producers", forwarder.producer(), "forward-to");
                byTarget.put(
                        target,
                        new HttpSender(
                                target, forwarder, isHeldBack ? heldBack : null, contracts, bundles, json, clock));
            } else if (target.topic() != null) {
                byTarget.put(target, new TopicSender(target, contracts, host, isolation, heldBack));
            } else {
                handlers.add(target);
            }
        }
        if (!handlers.isEmpty()) {
            HandlerTransactionFactory transactions = new HandlerTransactionFactory(
                    host,
                    dataSource,
                    () -> hasSeveralConsumers(handlers, contracts),
                    database.dialect().allowsInterrupts());
            Map<String, Handler> byName = findHandlers(sources);
            EventInterceptor interceptor = interceptorOf(host);
            List<TargetSettings> limitedByPool = new ArrayList<>();
            for (TargetSettings target : handlers) {
                Handler handler = Objects.requireNonNull(byName.get(target.handler()));
                HandlerSender sender =
                        new HandlerSender(target, handler, contracts, reader, transactions, outboxStore, interceptor);
                byTarget.put(target, sender);
                if (sender.usesPoolShare()) {
                    limitedByPool.add(target);
                }
            }
            if (byTarget.values().stream().anyMatch(Sender::confirmsInOwnTransaction)) {
                transactions.checkManager();
            }
            transactions.warnAboutLimits(limitedByPool);
        }
    }

    /** Each handler counts as at least one consumer, and several contracts may name the same handler. */
    private static boolean hasSeveralConsumers(List<TargetSettings> handlers, ContractRegistry contracts) {
        String first = handlers.getFirst().name();
        return handlers.size() > 1
                || contracts.lastLoaded().all().stream()
                                .filter(contract -> first.equals(contract.deliverTo()))
                                .count()
                        > 1;
    }

    private static @Nullable EventInterceptor interceptorOf(Host host) {
        Map<String, EventInterceptor> beans = host.context().getBeansOfType(EventInterceptor.class);
        if (beans.size() > 1) {
            throw new InvalidSetupException(
                    "The application has several EventInterceptor beans: " + beans.keySet() + ".",
                    "Combine them in one bean.");
        }
        return beans.values().stream().findFirst().orElse(null);
    }

    @Override
    public Map<Target, Sender> byTarget() {
        return Collections.unmodifiableMap(byTarget);
    }

    @Override
    public void close() {
        byTarget.values().forEach(Sender::close);
    }
}
