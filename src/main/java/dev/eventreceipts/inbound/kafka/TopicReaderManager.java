package dev.eventreceipts.inbound.kafka;

import dev.eventreceipts.core.ledger.ReceiptRepository;
import dev.eventreceipts.core.producer.ProducerProperties;
import dev.eventreceipts.core.producer.ProducerProperties.Topic;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.revision.InstanceTable;
import dev.eventreceipts.core.revision.InstanceTable.UnreadableTopic;
import dev.eventreceipts.core.traffic.ProducerActivity;
import dev.eventreceipts.inbound.delivery.DeliveryService;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.TestIsolation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Conditional;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Starts, checks and stops the readers of all topics.
 *
 * <p>A topic that cannot be read is an incident, and does not affect readiness. Otherwise all instances would become
 * unready together, which would take webhooks and the console out of service too.
 */
@Component
@Conditional(TopicsAreConfigured.class)
class TopicReaderManager implements SmartLifecycle {

    private static final Logger log = LoggerFactory.getLogger(TopicReaderManager.class);

    private final List<TopicReader> readers = new ArrayList<>();
    private final BrokerInspector brokers;
    private final InstanceTable instances;
    private final DatabaseClock clock;
    private final TaskScheduler scheduler;

    private volatile boolean running;

    TopicReaderManager(
            ProducerProperties properties,
            ProducerRegistry producers,
            DeliveryService deliveries,
            ProducerActivity activity,
            InstanceTable instances,
            Database database,
            DatabaseClock clock,
            @Qualifier("taskScheduler") TaskScheduler scheduler,
            TestIsolation isolation,
            Host host) {
        var settings = new ConsumerSettings(host);
        this.brokers = new BrokerInspector(settings.common());
        this.instances = instances;
        this.clock = clock;
        this.scheduler = scheduler;
        for (Map.Entry<String, Topic> entry : properties.topics().entrySet()) {
            Topic topic = entry.getValue();
            String group = settings.groupOf(entry.getKey(), topic);
            var guard = new ShardGuard(topic, group, database);
            guard.requireUnchangedSetting();
            var consumers = settings.createConsumerFactory(topic, group);
            var offsets = new OffsetManager(topic, settings.offsetReset(), activity, guard);
            // This comes after the checks of the settings, so that a test still finds their mistakes.
            if (isolation.holdsBackBrokers(
                    settings.common().get("bootstrap.servers"), "reading the topic " + topic.name())) {
                continue;
            }
            log.info("The topic {} is read in the consumer group {}", topic.name(), group);
            readers.add(new TopicReader(
                    topic,
                    consumers,
                    new RecordListener(
                            topic,
                            producers.definitionOf(topic.producer()),
                            chunk -> deliveries.storeAll(chunk, ReceiptRepository.TIMEOUT)),
                    offsets,
                    guard));
        }
        reportAllAsUnchecked();
    }

    @Scheduled(initialDelay = 10, fixedDelay = 10, timeUnit = TimeUnit.SECONDS)
    void checkTopics() {
        checkTopics(clock.instant());
    }

    /** Starts the readers that have stopped, and reports the topics that cannot be read. */
    synchronized void checkTopics(Instant now) {
        if (!running || readers.isEmpty()) {
            return;
        }
        var descriptions =
                brokers.describe(readers.stream().map(TopicReader::topicName).toList());
        List<UnreadableTopic> unreadable = new ArrayList<>();
        for (TopicReader reader : readers) {
            reader.check(brokers, descriptions.apply(reader.topicName()), now).ifPresent(unreadable::add);
        }
        instances.reportUnreadableTopics(unreadable);
    }

    private void reportAllAsUnchecked() {
        instances.reportUnreadableTopics(readers.stream()
                .map(reader -> new UnreadableTopic(reader.topicName(), null, Instant.EPOCH))
                .toList());
    }

    /**
     * Schedules the first check of the topics, which starts their readers. It runs in the background, because it may
     * have to wait for the brokers.
     */
    @Override
    public void start() {
        running = true;
        var _ = scheduler.schedule(this::checkTopics, Instant.now());
    }

    @Override
    public void stop() {
        running = false;
        brokers.disconnect(); // A check that waits for the brokers ends now.
        synchronized (this) {
            readers.forEach(TopicReader::stop);
            brokers.disconnect();
            reportAllAsUnchecked();
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
