package dev.eventreceipts.inbound.kafka;

import dev.eventreceipts.core.producer.ProducerProperties.Topic;
import dev.eventreceipts.core.producer.Shard;
import dev.eventreceipts.core.revision.InstanceTable.UnreadableTopic;
import dev.eventreceipts.support.database.DatabaseUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.event.ConsumerStoppedEvent;
import org.springframework.kafka.event.ListenerContainerIdleEvent;
import org.springframework.kafka.listener.BatchConsumerAwareMessageListener;
import org.springframework.kafka.listener.BatchListenerFailedException;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.kafka.support.Acknowledgment;
import org.springframework.util.backoff.ExponentialBackOff;

/**
 * Reads one topic, and diagnoses the problem if the topic cannot be read. Offsets are committed after the ledger has
 * committed, so a crash causes duplicates but never a loss. A batch that fails is retried until it succeeds, and blocks
 * the topic until then.
 */
final class TopicReader {

    /** How long a possibly transient problem, such as the restart of a broker, may last before it is an incident. */
    private static final Duration GRACE_PERIOD = Duration.ofMinutes(1);

    /**
     * How long a failure of the consumer is reported as a problem, unless records are stored in the meantime. A
     * persistent failure recurs within this time, at the next retry or restart.
     */
    private static final Duration FAILURE_COUNTS_FOR = Duration.ofSeconds(35);

    private static final Logger log = LoggerFactory.getLogger(TopicReader.class);

    /**
     * Why the topic cannot be read.
     *
     * @param advice complete sentences for the incident. They quote no exception, because it could contain a password
     * @param needsPerson whether the problem opens an incident at once, instead of after the grace period
     */
    private record Problem(String advice, boolean needsPerson) {

        static final Problem MISSING = new Problem("It does not exist. Correct its name, or create it.", true);

        static final Problem DENIED = new Problem(
                "The brokers deny access. Check the credentials, and the permission to read both the topic and the consumer group.",
                true);

        static final Problem NO_BROKER = new Problem(
                "No broker answers for it, for one of its partitions or for its consumer group. Check the brokers, their addresses and spring.kafka.bootstrap-servers.",
                false);

        /**
         * The consumer was not running before this check. The brokers can reject it only after it has started, so only
         * the next check shows whether it works.
         */
        static final Problem JUST_STARTED = new Problem("Its consumer is starting again.", false);

        static Problem other(String cause) {
            return new Problem("Its consumer keeps failing (" + cause + "). The log has the details.", false);
        }

        static Problem of(Throwable failure) {
            Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
            if (cause instanceof UnknownTopicOrPartitionException || cause instanceof InvalidTopicException) {
                return MISSING;
            }
            if (failure instanceof AuthenticationException || cause instanceof AuthorizationException) {
                return DENIED;
            }
            return cause instanceof RetriableException
                    ? NO_BROKER
                    : other(cause.getClass().getSimpleName());
        }
    }

    /**
     * A failure on the consumer's thread, which the periodic check reports.
     *
     * @param seenAt the time of the first check after the failure; null before that check
     */
    private record NoticedProblem(Problem problem, @Nullable Instant seenAt) {}

    private final Topic topic;
    private final RecordListener listener;
    private final OffsetManager offsets;
    private final ShardGuard guard;
    private final ConcurrentMessageListenerContainer<byte[], byte[]> container;

    /** The latest failure, which the consumer's thread sets; null once records have been stored. */
    private final AtomicReference<@Nullable NoticedProblem> lastFailure = new AtomicReference<>();

    /** When the current series of failed checks began; null if the last check found no problem. */
    private @Nullable Instant failingSince;

    private String lastLogged = "";

    TopicReader(
            Topic topic,
            ConsumerFactory<byte[], byte[]> consumers,
            RecordListener listener,
            OffsetManager offsets,
            ShardGuard guard) {
        this.topic = topic;
        this.listener = listener;
        this.offsets = offsets;
        this.guard = guard;

        var properties = new ContainerProperties(topic.name());
        properties.setMessageListener(new PollListener());
        properties.setAckMode(ContainerProperties.AckMode.MANUAL); // Spring commits nothing.
        properties.setConsumerRebalanceListener(offsets);
        properties.setIdleEventInterval(1_000L); // The listener does not get a poll that has only aborted records.
        properties.setIdleBeforeDataMultiplier(1);
        this.container = new ConcurrentMessageListenerContainer<>(consumers, properties);
        container.setBeanName("topic-" + topic.name());
        container.setCommonErrorHandler(createErrorHandler());
        container.setApplicationEventPublisher(event -> {
            if (event instanceof ConsumerStoppedEvent stopped) {
                onStop(stopped.getReason());
            } else if (event instanceof ListenerContainerIdleEvent idle) {
                commitEndOf(ConsumerRecords.empty(), idle.getConsumer());
            }
        });
    }

    String topicName() {
        return topic.name();
    }

    // The following code runs on the consumer's thread.

    /** Receives the whole result of a poll, because a list of records lacks the offsets at which the poll ended. */
    private final class PollListener implements BatchConsumerAwareMessageListener<byte[], byte[]> {

        @Override
        public boolean wantsPollResult() {
            return true;
        }

        @Override
        public void onMessage(
                ConsumerRecords<byte[], byte[]> records,
                @Nullable Acknowledgment unused,
                Consumer<byte[], byte[]> consumer) {
            store(records);
            commitEndOf(records, consumer);
        }

        @Override
        public void onMessage(List<ConsumerRecord<byte[], byte[]>> records, @Nullable Consumer<?, ?> consumer) {
            throw new UnsupportedOperationException("The container passes the result of the poll instead");
        }
    }

    private void commitEndOf(ConsumerRecords<?, ?> records, Consumer<?, ?> consumer) {
        try {
            offsets.commitEndOf(records, consumer);
        } catch (KafkaException e) { // This is usual during a rebalance. The records may come again as duplicates.
            handleFailureOfConsumer(e, consumer);
        }
    }

    /**
     * Stores the records of one poll.
     *
     * @throws BatchListenerFailedException if storing fails, so that the container seeks back to the first record.
     *     After any other exception, the container would retry the records from memory, and drop them if a poll failed
     *     meanwhile
     */
    private void store(ConsumerRecords<byte[], byte[]> records) {
        try {
            listener.receive(records);
            lastFailure.set(null);
        } catch (DatabaseUnavailableException e) {
            log.warn("The topic {} is blocked, and its records will be retried. {}", topic.name(), e.getMessage());
            onFailure(new Problem("The database does not accept its records. The log has the details.", false));
            throw new BatchListenerFailedException("The database is unavailable", e, 0);
        } catch (RuntimeException e) {
            log.error("The topic {} is blocked, and its records will be retried", topic.name(), e);
            onFailure(Problem.of(e));
            throw new BatchListenerFailedException("The records were not stored", e, 0);
        }
    }

    private DefaultErrorHandler createErrorHandler() {
        ExponentialBackOff backoff = new ExponentialBackOff(1_000, 2);
        backoff.setMaxInterval(15_000);
        DefaultErrorHandler handler = new DefaultErrorHandler(backoff) {
            @Override
            public void handleOtherException(
                    Exception e, Consumer<?, ?> consumer, MessageListenerContainer source, boolean batch) {
                handleFailureOfConsumer(e, consumer);
            }
        };
        handler.setClassifications(Map.of(), true); // Retries every exception; by default, some skip the records.
        handler.setLogLevel(org.springframework.kafka.KafkaException.Level.DEBUG); // The failure is logged already.
        return handler;
    }

    private void handleFailureOfConsumer(Exception failure, Consumer<?, ?> consumer) {
        if (failure instanceof OffsetOutOfRangeException removed) {
            offsets.skipRemovedRecords(consumer, removed);
            return;
        }
        log.warn("The consumer of the topic {} has failed: {}", topic.name(), describe(failure));
        onFailure(Problem.of(failure));
        if (failure instanceof ApiException && !(failure instanceof RetriableException)) {
            container.stop(() -> {}); // Asynchronous, because stop() would wait for this thread.
        }
    }

    private void onStop(ConsumerStoppedEvent.Reason reason) {
        if (reason != ConsumerStoppedEvent.Reason.NORMAL) {
            onFailure(reason == ConsumerStoppedEvent.Reason.AUTH ? Problem.DENIED : Problem.other(reason.name()));
        }
    }

    private void onFailure(Problem problem) {
        lastFailure.set(new NoticedProblem(problem, null));
    }

    // The following methods are called by TopicReaderManager, on one thread at a time.

    /**
     * Checks the topic. Starts a stopped consumer, or stops the consumer if {@link ShardGuard} reports a conflict.
     *
     * @param description the pending result of {@link BrokerInspector#describe} for this topic
     * @return the problem; empty if the topic is being read
     */
    Optional<UnreadableTopic> check(
            BrokerInspector brokers, CompletableFuture<TopicDescription> description, Instant now) {
        boolean wasRunning = container.isRunning();
        Optional<Problem> problem = findProblem(brokers, description, now)
                .or(() -> wasRunning ? Optional.empty() : Optional.of(Problem.JUST_STARTED));

        if (problem.isEmpty()) {
            failingSince = null;
            return Optional.empty();
        }
        Instant since = failingSince == null ? now : failingSince;
        failingSince = since;
        boolean isIncident =
                problem.get().needsPerson() || !since.plus(GRACE_PERIOD).isAfter(now);
        return Optional.of(
                new UnreadableTopic(topic.name(), isIncident ? problem.get().advice() : null, since));
    }

    /**
     * Looks for a problem by querying everything that the consumer depends on: any broker, the group's coordinator, and
     * the partitions' leaders.
     */
    private Optional<Problem> findProblem(
            BrokerInspector brokers, CompletableFuture<TopicDescription> description, Instant now) {
        Shard shard = topic.parseShard();
        try {
            // Without a shard, the consumer starts before the brokers have answered, and itself waits for its topic.
            Optional<String> conflict = shard == null ? startUnless(guard.checkWithoutShard()) : Optional.empty();
            int partitions = description.join().partitions().size();
            var committed = brokers.findCommittedOffsets(guard.group());
            if (shard != null) {
                conflict = startUnless(guard.check(shard, partitions, committed));
            }
            if (conflict.isPresent()) {
                return conflict.map(advice -> new Problem(advice, true));
            }
            offsets.storeIfStarted(partitions, committed); // The database may have failed at the last assignment.
            brokers.requireLeaders(offsets.listOwnPartitions(partitions));
            return findRecentFailure(now);
        } catch (CompletionException | KafkaException e) {
            Throwable failure = e instanceof CompletionException && e.getCause() != null ? e.getCause() : e;
            if (failingSince == null || !describe(failure).equals(lastLogged)) {
                lastLogged = describe(failure);
                log.warn("The topic {} cannot be read: {}", topic.name(), lastLogged);
            }
            return Optional.of(Problem.of(failure));
        }
    }

    private Optional<Problem> findRecentFailure(Instant now) {
        NoticedProblem last = lastFailure.get();
        if (last == null) {
            return Optional.empty();
        }
        Instant seenAt = Objects.requireNonNullElse(last.seenAt(), now);
        lastFailure.compareAndSet(last, new NoticedProblem(last.problem(), seenAt));
        return seenAt.plus(FAILURE_COUNTS_FOR).isAfter(now) ? Optional.of(last.problem()) : Optional.empty();
    }

    /**
     * Starts the consumer, or stops it if {@link ShardGuard} has given a reason why the topic must not be read. Returns
     * that reason unchanged.
     */
    private Optional<String> startUnless(Optional<String> conflict) {
        if (conflict.isPresent()) {
            stop();
        } else if (!container.isRunning()) {
            try {
                container.start();
            } catch (RuntimeException e) {
                container.stop(); // Otherwise the container would report that it is running after a failed start.
                throw new KafkaException(e);
            }
        }
        return conflict;
    }

    void stop() {
        container.stop();
    }

    private static String describe(Throwable failure) {
        return NestedExceptionUtils.getMostSpecificCause(failure).toString();
    }
}
