package dev.eventreceipts.inbound.kafka;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.cloudevent.TraceContext;
import dev.eventreceipts.core.ledger.Ledger;
import dev.eventreceipts.core.producer.ProducerProperties;
import dev.eventreceipts.core.producer.ProducerProperties.Topic;
import dev.eventreceipts.inbound.delivery.DeliveryService;
import dev.eventreceipts.support.database.DatabaseUnavailableException;
import dev.eventreceipts.support.host.Host;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.MicrometerConsumerListener;
import org.springframework.kafka.event.ConsumerStoppedEvent;
import org.springframework.kafka.listener.BatchMessageListener;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.util.backoff.ExponentialBackOff;

/**
 * Receives the records of Kafka topics as deliveries. Offsets are committed after the ledger has committed, so a crash
 * causes duplicates but never a loss. A batch that fails is retried until it succeeds, and blocks its topic until then.
 *
 * <p>Readiness fails while a topic cannot be read for a reason that a person must fix. Unreachable brokers do not
 * affect readiness.
 */
@Component("topicsHealthIndicator")
@Conditional(TopicsAreConfigured.class)
class TopicDeliveries implements SmartLifecycle, HealthIndicator {

    /** How many records the ledger gets in one call. They share one timeout, and are held in memory several times. */
    private static final int CHUNK_SIZE = 500;

    private static final Logger log = LoggerFactory.getLogger(TopicDeliveries.class);

    private final DeliveryService deliveries;
    private final List<ConcurrentMessageListenerContainer<byte[], byte[]>> containers;
    private final ConsumerFactory<byte[], byte[]> consumers;

    /** The reason for each container that has failed. */
    private final Map<MessageListenerContainer, String> failures = new ConcurrentHashMap<>();

    private volatile boolean running;

    TopicDeliveries(ProducerProperties properties, DeliveryService deliveries, Host host) {
        ConsumerFactory<?, ?> configured = host.find(ConsumerFactory.class).orElseThrow(Topic::missingKafka);
        Map<String, Object> settings = new HashMap<>(Map.of("auto.offset.reset", "earliest"));
        settings.putAll(configured.getConfigurationProperties());
        settings.putAll(Map.of("isolation.level", "read_committed", "enable.auto.commit", false));
        if (!"consumer".equalsIgnoreCase(String.valueOf(settings.get("group.protocol")))) {
            // Other instances take over from a killed one after this time. The new protocol forbids this setting.
            settings.putIfAbsent("session.timeout.ms", 10_000);
        }
        this.deliveries = deliveries;
        this.consumers =
                new DefaultKafkaConsumerFactory<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        host.find(MeterRegistry.class)
                .ifPresent(metrics -> consumers.addListener(new MicrometerConsumerListener<>(metrics)));
        this.containers =
                properties.topics().values().stream().map(this::container).toList();
    }

    private ConcurrentMessageListenerContainer<byte[], byte[]> container(Topic topic) {
        var container = new ConcurrentMessageListenerContainer<>(consumers, new ContainerProperties(topic.name()));
        container.setBeanName("topic-" + topic.name());
        container.getContainerProperties().setGroupId(topic.group());
        container.getContainerProperties().setMessageListener((BatchMessageListener<byte[], byte[]>)
                records -> receive(topic, records));

        container.setApplicationEventPublisher(event -> {
            if (event instanceof ConsumerStoppedEvent stopped
                    && stopped.getReason() != ConsumerStoppedEvent.Reason.NORMAL) {
                fail(container, "its consumer stopped with the reason " + stopped.getReason());
            }
        });
        ExponentialBackOff backoff = new ExponentialBackOff(1_000, 2);
        backoff.setMaxInterval(30_000);
        DefaultErrorHandler retries = new DefaultErrorHandler(backoff) {
            @Override
            public void handleOtherException(
                    Exception e, Consumer<?, ?> consumer, MessageListenerContainer source, boolean batch) {
                if (e instanceof ApiException
                        && !(e instanceof RetriableException)) { // The brokers reject the consumer.
                    container.stop(() -> {}); // Asynchronous, because stop() would wait for this thread.
                    fail(container, e.toString());
                } else {
                    super.handleOtherException(e, consumer, source, batch);
                }
            }
        };
        retries.setClassifications(Map.of(), true); // otherwise some exceptions would skip the records
        container.setCommonErrorHandler(retries);
        return container;
    }

    /** Records the events of one poll in their order, and returns when all are committed. */
    void receive(Topic topic, List<ConsumerRecord<byte[], byte[]>> records) {
        try {
            for (int i = 0; i < records.size(); i += CHUNK_SIZE) {
                var chunk = records.subList(i, Math.min(i + CHUNK_SIZE, records.size())).stream()
                        .map(record -> toDelivery(topic, record));
                deliveries.storeAll(chunk.toList(), Ledger.TIMEOUT);
            }
        } catch (DatabaseUnavailableException e) {
            log.warn("The topic {} is blocked, and its records will be retried. {}", topic.name(), e.getMessage());
            throw e;
        }
    }

    /** Renames the headers as in HTTP, and percent-encodes their values (CloudEvents Kafka binding 1.0.2 section 3). */
    private static Delivery toDelivery(Topic topic, ConsumerRecord<byte[], byte[]> record) {
        List<Header> headers = new ArrayList<>();
        for (var header : record.headers()) {
            byte[] value = header.value() == null ? new byte[0] : header.value();
            if (header.key().startsWith("ce_")) {
                headers.add(Header.encode("ce-" + header.key().substring(3), value));
            } else if (header.key().equalsIgnoreCase("content-type")) {
                headers.add(new Header("Content-Type", new String(value, StandardCharsets.UTF_8)));
            }
        }
        TraceContext trace = TraceContext.read(name -> {
            var header = record.headers().lastHeader(name);
            return header == null || header.value() == null ? null : new String(header.value(), StandardCharsets.UTF_8);
        });
        return new Delivery(topic.producer(), headers, record.value() == null ? new byte[0] : record.value())
                .withTrace(trace);
    }

    /**
     * Restarts the containers that have stopped. Brokers reject a consumer only after it has started, so a failure is
     * cleared only if the container is still running at the next check.
     */
    @Scheduled(initialDelay = 10, fixedDelay = 10, timeUnit = TimeUnit.SECONDS)
    synchronized void startStoppedContainers() {
        if (!running) {
            return;
        }
        for (var container : containers) {
            try {
                if (container.isRunning()) {
                    failures.remove(container);
                } else if (areBrokerNamesUnknown()) {
                    String name = container.getBeanName();
                    log.warn("{} waits, because no name in spring.kafka.bootstrap-servers resolves", name);
                } else {
                    container.start();
                }
            } catch (RuntimeException e) {
                container.stop(); // after a failed start, it would still report that it is running
                fail(container, NestedExceptionUtils.getMostSpecificCause(e).toString());
            }
        }
    }

    /**
     * In Docker and Kubernetes, the name of a stopped broker does not resolve. Kafka reports that as a configuration
     * error.
     */
    private boolean areBrokerNamesUnknown() {
        Object servers = consumers.getConfigurationProperties().get("bootstrap.servers");
        List<?> addresses = (List<?>) ConfigDef.parseType("bootstrap.servers", servers, ConfigDef.Type.LIST);
        return addresses.stream()
                .map(address -> Utils.getHost(address.toString()))
                .allMatch(host -> host != null && new InetSocketAddress(host, 0).isUnresolved());
    }

    private void fail(MessageListenerContainer container, String reason) {
        String failure = container.getListenerId() + " cannot be read and is tried again: " + reason;
        failures.put(container, failure);
        log.warn(failure);
    }

    @Override
    public Health health() {
        String reason = String.join("; ", failures.values());
        return (reason.isEmpty() ? Health.up() : Health.down().withDetail("reason", reason)).build();
    }

    @Override
    public void start() {
        running = true;
        startStoppedContainers();
    }

    @Override
    public synchronized void stop() {
        running = false;
        containers.forEach(ConcurrentMessageListenerContainer::stop);
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
