package dev.eventreceipts.operations.incident;

import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.contract.Field;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a replay would do now with the open rejections of an incident.
 *
 * @param isSample whether the incident has further rejections, which were not examined
 */
public record Forecast(List<Prediction> predictions, boolean isSample) {

    /**
     * What a replay would do with one rejection.
     *
     * @param event abbreviated
     * @param isFixed whether the replay would close the rejection, and each event would have a receipt
     * @param staysOpen whether the receiver, or the rejection's own consumer, would reject the input again
     * @param isFiltered whether every consumer would skip the input because of its {@code when} condition
     * @param isOvertaken whether an event would run in strict order after a later event of its key
     * @param reason why the input would be rejected; null if every consumer would accept or filter it
     * @param absentFields the fields that the consumer reads, and that the event lacks
     */
    public record Prediction(
            UUID rejectionId,
            Instant firstSeenAt,
            EventSummary event,
            boolean isFixed,
            boolean staysOpen,
            boolean isFiltered,
            boolean isOvertaken,
            @Nullable String reason,
            List<Field> absentFields) {

        /** The names of the absent fields that have no default. */
        public List<String> missingFields() {
            return absentFields.stream()
                    .filter(field -> field.defaultValue() == null)
                    .map(Field::name)
                    .toList();
        }
    }

    public int size() {
        return predictions.size();
    }

    public long accepted() {
        return size() - filtered() - rejected();
    }

    public long filtered() {
        return predictions.stream().filter(Prediction::isFiltered).count();
    }

    public long overtaken() {
        return predictions.stream().filter(Prediction::isOvertaken).count();
    }

    public long rejected() {
        return predictions.stream().filter(each -> each.reason != null).count();
    }

    /** How many inputs would be rejected again, by reason. The most frequent reason is first. */
    public Map<String, Long> reasons() {
        Map<String, Long> counts = predictions.stream()
                .map(Prediction::reason)
                .filter(Objects::nonNull)
                .collect(Collectors.groupingBy(reason -> reason, TreeMap::new, Collectors.counting()));
        Map<String, Long> sorted = new LinkedHashMap<>();
        counts.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .forEach(each -> sorted.put(each.getKey(), each.getValue()));
        return sorted;
    }

    public long countLacking(String field) {
        return predictions.stream()
                .filter(each -> each.absentFields.stream().map(Field::name).anyMatch(field::equals))
                .count();
    }

    public boolean hasFixed() {
        return predictions.stream().anyMatch(Prediction::isFixed);
    }

    /** The rejections that need more than a replay, oldest first. */
    public List<Prediction> unfixed() {
        return predictions.stream()
                .filter(each -> !each.isFixed)
                .sorted(Comparator.comparing(Prediction::firstSeenAt))
                .toList();
    }
}
