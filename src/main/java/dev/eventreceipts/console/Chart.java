package dev.eventreceipts.console;

import dev.eventreceipts.core.traffic.Measure;
import dev.eventreceipts.core.traffic.Traffic.Sum;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Stacked bars over time. A color has one meaning in all charts, and only failed attempts are red.
 *
 * @param bars one bar for each interval that has a value above zero
 */
record Chart(Axis axis, List<Layer> layers, List<Bar> bars) {

    /** A time axis of {@code size} intervals. The last interval contains the present. */
    record Axis(Instant start, int minutes, int size) {

        static Axis endingAt(Instant now, int minutes, int size) {
            long first = now.getEpochSecond() / 60 / minutes - size + 1;
            return new Axis(Instant.ofEpochSecond(first * minutes * 60), minutes, size);
        }

        /** The length of one interval, such as "minute" or "30 minutes". */
        public String interval() {
            return minutes == 1 ? "minute" : minutes + " minutes";
        }

        public Instant startOf(int interval) {
            return start.plus(Duration.ofMinutes((long) interval * minutes));
        }
    }

    /**
     * The label and the CSS class with which a {@link Measure} is drawn. Layers share a class only if they have the
     * same meaning.
     */
    enum Layer {
        ACCEPTED(Measure.ACCEPTED, "accepted", "accepted"),
        DUPLICATE(Measure.DUPLICATE, "duplicates", "duplicates"),
        UNHANDLED(Measure.UNHANDLED, "unhandled", "unhandled"),
        REJECTED(Measure.REJECTED, "rejected", "rejections"),
        UNAUTHORIZED(Measure.UNAUTHORIZED, "unauthorized", "unauthorized"),
        UNAVAILABLE(Measure.UNAVAILABLE, "failed temporarily", "unavailable"),
        ACCEPTED_BY_CONSUMER(Measure.ACCEPTED_BY_CONSUMER, "accepted", "accepted"),
        DELIVERED(Measure.DELIVERED, "delivered", "delivered"),
        FILTERED(Measure.FILTERED, "filtered", "filtered"),
        REJECTED_BY_CONSUMER(Measure.REJECTED_BY_CONSUMER, "rejected", "rejections"),
        POSTPONED_ATTEMPT(Measure.POSTPONED_ATTEMPT, "postponed attempts", "postponed"),
        FAILED_ATTEMPT(Measure.FAILED_ATTEMPT, "failed attempts", "failures"),
        DELAY(Measure.DELAY, "delay", "delay");

        static final List<Layer> OF_PRODUCER =
                List.of(ACCEPTED, DUPLICATE, UNHANDLED, REJECTED, UNAUTHORIZED, UNAVAILABLE);
        static final List<Layer> OF_ALL = List.of(
                ACCEPTED, DUPLICATE, UNHANDLED, REJECTED, UNAUTHORIZED, UNAVAILABLE, POSTPONED_ATTEMPT, FAILED_ATTEMPT);
        static final List<Layer> OF_CONSUMER = List.of(ACCEPTED_BY_CONSUMER, REJECTED_BY_CONSUMER);
        static final List<Layer> OF_CONSUMER_WITH_TARGET =
                List.of(DELIVERED, FILTERED, REJECTED_BY_CONSUMER, POSTPONED_ATTEMPT, FAILED_ATTEMPT);

        private final Measure measure;
        private final String label;
        private final String style;

        Layer(Measure measure, String label, String style) {
            this.measure = measure;
            this.label = label;
            this.style = style;
        }

        public String label() {
            return label;
        }

        public boolean isDuplicate() {
            return this == DUPLICATE;
        }

        /** A CSS class. */
        public String style() {
            return style;
        }

        /**
         * Chooses the link of this layer's segments. Duplicates and requests that were turned away have left no events,
         * and have no link.
         */
        public @Nullable Link link(String events, String delivered, @Nullable String failures) {
            return switch (this) {
                case ACCEPTED -> new Link(events + "&accepted=on-arrival", "the events that were accepted on arrival");
                case ACCEPTED_BY_CONSUMER ->
                    new Link(events + "&accepted=by-consumer", "the events that were first recorded then");
                case REJECTED, REJECTED_BY_CONSUMER ->
                    new Link(events + "&outcome=rejected", "the events that were first rejected then, without retries");
                case UNHANDLED, FILTERED -> new Link(events + "&outcome=" + label, "those that are still " + label);
                case DELIVERED -> new Link(delivered, "the events that were last delivered then");
                case POSTPONED_ATTEMPT, FAILED_ATTEMPT ->
                    failures == null ? null : new Link(failures, "the events that are unfinished now");
                case DUPLICATE, UNAUTHORIZED, UNAVAILABLE, DELAY -> null;
            };
        }

        private long[] select(List<Sum> sums, Axis axis) {
            long[] values = new long[axis.size];
            sums.stream().filter(sum -> sum.measure() == measure).forEach(sum -> values[sum.part()] += sum.total());
            return values;
        }
    }

    /**
     * The link of a segment.
     *
     * @param opens what the list shows. A segment counts what happened, including each retry, whereas the list has each
     *     stored event once and as it is now
     */
    record Link(String url, String opens) {}

    /** @param top the sum of this segment and those below it */
    record Segment(Layer layer, long value, long top) {}

    record Bar(int interval, List<Segment> segments) {

        public long total() {
            return segments.getLast().top;
        }
    }

    static Chart of(Axis axis, List<Layer> layers, List<Sum> sums) {
        return stack(
                axis,
                layers,
                layers.stream().map(layer -> layer.select(sums, axis)).toList());
    }

    /** The average milliseconds from the arrival of an event until it was delivered. */
    static Chart ofDelay(Axis axis, List<Sum> sums) {
        long[] delivered = Layer.DELIVERED.select(sums, axis);
        long[] millis = Layer.DELAY.select(sums, axis);
        long[] averages = IntStream.range(0, axis.size)
                .mapToLong(i -> delivered[i] == 0 ? 0 : Math.max(1, millis[i] / delivered[i]))
                .toArray();
        return stack(axis, List.of(Layer.DELAY), List.of(averages));
    }

    private static Chart stack(Axis axis, List<Layer> layers, List<long[]> values) {
        List<Bar> bars = new ArrayList<>();
        for (int interval = 0; interval < axis.size; interval++) {
            List<Segment> segments = new ArrayList<>();
            long top = 0;
            for (int i = 0; i < layers.size(); i++) {
                long value = values.get(i)[interval];
                if (value > 0) {
                    top += value;
                    segments.add(new Segment(layers.get(i), value, top));
                }
            }
            if (top > 0) {
                bars.add(new Bar(interval, segments));
            }
        }
        return new Chart(axis, layers, bars);
    }

    /** The value at the top of the chart. */
    public long top() {
        return bars.stream().mapToLong(Bar::total).reduce(1, Math::max);
    }

    /** Returns the entries of the legend, each with a layer's total. Empty layers are omitted, except the first. */
    public List<Segment> legend() {
        List<Segment> legend = new ArrayList<>();
        for (Layer layer : layers) {
            long sum = bars.stream()
                    .flatMap(bar -> bar.segments.stream())
                    .filter(segment -> segment.layer == layer)
                    .mapToLong(Segment::value)
                    .sum();
            if (sum > 0 || legend.isEmpty()) {
                legend.add(new Segment(layer, sum, sum));
            }
        }
        return legend;
    }
}
