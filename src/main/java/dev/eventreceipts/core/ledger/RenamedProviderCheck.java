package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.producer.Provider;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.ForwardContractSource;
import dev.eventreceipts.core.traffic.ProducerActivity;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.database.SqlValues;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/**
 * Fails startup if a provider's producer seems to have been renamed. Its source would change with its name, so the
 * provider's retries of recorded events would count as new events.
 *
 * <p>The definition of a removed producer is not stored, so it is inferred from the producer's name and its events.
 */
@Component
class RenamedProviderCheck implements SmartInitializingSingleton {

    /** How long after an event a retry is expected. Adyen retries for 30 days. */
    private static final Duration RETRY_PERIOD = Duration.ofDays(30);

    /** How many events of a removed producer are compared, each of another kind. */
    private static final int MAX_SAMPLES = 20;

    private final ProducerRegistry producers;
    private final ProducerActivity activity;
    private final ContractRegistry contracts;
    private final Traffic traffic;
    private final DatabaseClock clock;
    private final JdbcClient jdbc;

    RenamedProviderCheck(
            ProducerRegistry producers,
            ProducerActivity activity,
            ContractRegistry contracts,
            Traffic traffic,
            DatabaseClock clock,
            JdbcClient jdbc) {
        this.producers = producers;
        this.activity = activity;
        this.contracts = contracts;
        this.traffic = traffic;
        this.clock = clock;
        this.jdbc = jdbc;
    }

    /** Runs before the web server starts, so that no retry is recorded under the new source. */
    @Override
    public void afterSingletonsInstantiated() {
        if (producers.providers().isEmpty()) {
            return;
        }
        Set<String> known = activity.findKnownNames();
        List<Provider> added = producers.providers().stream()
                .filter(provider -> !known.contains(provider.name()))
                .toList();
        for (Provider provider : added) {
            if (producers.hasDefaultSource(provider.name())) {
                check(provider);
            }
            if (provider.forwardTo() != null && !hasForwarded(provider.name())) {
                checkForwarding(provider);
            }
        }
        added.forEach(provider -> activity.register(provider.name()));
    }

    private void check(Provider added) {
        findAbandonedSources().forEach((source, rows) -> {
            String removed = String.valueOf(rows.getFirst().kind().producer());
            if (isNamedAfter(removed, added.definition()) || hasEventOf(rows, added.definition())) {
                throw refuse(removed, source, added);
            }
        });
    }

    /** The old source does not help with {@code forward-to}, because a new consumer has no receipts. */
    private void checkForwarding(Provider added) {
        findTrafficOfRemovedProviders()
                .filter(row -> added.maySend(withoutTenant(row)))
                .map(row -> String.valueOf(row.kind().producer()))
                .filter(this::hasForwarded)
                .findFirst()
                .ifPresent(removed -> {
                    throw new InvalidSetupException(
                            ("The producer %1$s has the source of %2$s, whose recent events were forwarded. The new name"
                                            + " makes a new consumer, so the provider's retries would be forwarded again.")
                                    .formatted(added.name(), removed),
                            adviseOldName(removed));
                });
    }

    private boolean hasForwarded(String producer) {
        return !contracts
                .history(ForwardContractSource.idOf(producer))
                .revisions()
                .isEmpty();
    }

    private static String adviseOldName(String removed) {
        return "Keep the name %s, because a producer with forward-to cannot be renamed. Its setting path adds another address."
                .formatted(removed);
    }

    private Stream<Traffic.Row> findTrafficOfRemovedProviders() {
        Instant since = clock.instant().minus(RETRY_PERIOD);
        return traffic.find(Traffic.Filter.since(since, null)).stream()
                .filter(row -> row.last().isAfter(since) && row.kind().source().startsWith(Provider.SOURCE_PREFIX))
                .filter(row -> producers.find(row.kind().producer()).isEmpty());
    }

    /** The recent traffic of removed providers whose source no other provider has taken over, by that source. */
    private Map<String, List<Traffic.Row>> findAbandonedSources() {
        return findTrafficOfRemovedProviders()
                .filter(row -> producers.providers().stream().noneMatch(other -> other.maySend(withoutTenant(row))))
                .collect(Collectors.groupingBy(RenamedProviderCheck::withoutTenant, TreeMap::new, Collectors.toList()));
    }

    private static String withoutTenant(Traffic.Row row) {
        return row.kind().source().split("/", 2)[0];
    }

    /** The name is all that is left if retention has removed the data of the events. */
    private static boolean isNamedAfter(String producer, ProviderDefinition definition) {
        return ProviderDefinition.knownProviders().contains(producer.toLowerCase(Locale.ROOT))
                && ProviderDefinition.valueOf(producer).equals(definition);
    }

    private boolean hasEventOf(List<Traffic.Row> rows, ProviderDefinition definition) {
        return rows.stream()
                .limit(MAX_SAMPLES)
                .flatMap(row -> findLatestEvent(row).stream())
                .anyMatch(event -> jdbc.sql("""
                                select event_id, type, event_time, subject, data from event_receipts_event
                                where id = ? and data is not null and not data_removed""")
                        .param(event)
                        .query((row, _) -> definition.couldHaveProduced(readAttributes(row), row.getBytes("data")))
                        .list()
                        .contains(true));
    }

    private List<UUID> findLatestEvent(Traffic.Row kind) {
        return jdbc.sql("""
                        select event from event_receipts_receipt where kind = ?
                        order by kind desc, recorded_at desc, id desc fetch first 1 row only""").param(kind.id()).query(SqlValues.ID).list();
    }

    private static Map<String, String> readAttributes(ResultSet row) throws SQLException {
        Map<String, String> attributes = new HashMap<>();
        attributes.put("id", row.getString("event_id"));
        attributes.put("type", row.getString("type"));
        attributes.put("time", row.getString("event_time"));
        attributes.put("subject", row.getString("subject"));
        return attributes;
    }

    private InvalidSetupException refuse(String removed, String source, Provider added) {
        String setting = "event-receipts.producers." + added.name() + ".sources=";
        String ifRenamed = added.forwardTo() != null && hasForwarded(removed)
                ? adviseOldName(removed)
                : "If you have renamed the producer, keep its source:\n    " + setting + source;
        return new InvalidSetupException(
                ("The producer %s has recent events and is no longer configured, and the new producer %s seems to be the"
                                + " same provider. A new name changes the source of the events, so the provider's retries"
                                + " would be processed again.")
                        .formatted(removed, added.name()),
                """
                %s
                If it is another account or provider, give it its own source:
                    %s""".formatted(ifRenamed, setting + added.sourceOf(null)));
    }
}
