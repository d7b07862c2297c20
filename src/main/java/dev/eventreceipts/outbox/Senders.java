package dev.eventreceipts.outbox;

import dev.eventreceipts.EventHandler;
import dev.eventreceipts.host.Host;
import dev.eventreceipts.outbox.TargetProperties.Target;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.sql.DataSource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/** Creates a {@link Sender} for each target, and has the threads on which they run. */
@Component
class Senders implements AutoCloseable {

    private final Map<Target, Sender> byTarget = new LinkedHashMap<>();
    private final ExecutorService threads = newThreads();

    /** Each {@link EventHandler} of the application is a target, also without settings. */
    @Bean
    @Primary
    static TargetProperties allTargets(TargetProperties configured, Host host) {
        return configured.withHandlers(host.context().getBeanNamesForType(EventHandler.class));
    }

    Senders(
            TargetProperties properties,
            Host host,
            DataSource dataSource,
            OutboxStore store,
            JsonMapper json,
            Clock clock) {
        List<Target> handlers = new ArrayList<>();
        for (Target target : properties.targets().values()) {
            if (target.url() != null) {
                SslBundles bundles = host.find(SslBundles.class).orElseGet(DefaultSslBundleRegistry::new);
                byTarget.put(target, new HttpSender(target, bundles, json, clock));
            } else if (target.topic() != null) {
                byTarget.put(target, new TopicSender(target, host));
            } else {
                handlers.add(target);
            }
        }
        if (!handlers.isEmpty()) {
            HandlerTransactions transactions = new HandlerTransactions(host, dataSource);
            for (Target target : handlers) {
                byTarget.put(target, new HandlerSender(target, host, transactions, store, threads));
            }
            transactions.warnAboutLimits(handlers);
        }
    }

    private static ExecutorService newThreads() {
        CustomizableThreadFactory factory = new CustomizableThreadFactory("outbox-sender-");
        factory.setDaemon(true); // A handler that hangs must not keep the JVM alive.
        return Executors.newCachedThreadPool(factory);
    }

    Map<Target, Sender> byTarget() {
        return Collections.unmodifiableMap(byTarget);
    }

    Executor threads() {
        return threads;
    }

    @Override
    public void close() {
        byTarget.values().forEach(Sender::close);
        threads.shutdown();
    }
}
