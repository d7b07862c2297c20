package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.cloudevent.AvroData;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.Verdict;

/** What it costs to record a candidate, in bytes: its receipts with their projections, and its rejections. */
public final class Weight {

    /** The weight at which a slice of a request, or a group of deliveries, gets no further event. */
    public static final long OF_SLICE = 2 << 20;

    /** The weight of a receipt or a rejection without its content, so that a slice has about 1,000. */
    private static final int OF_ROW = 2048;

    /** The weight of a byte of Avro, which each consumer decodes into a tree of its own. */
    private static final int OF_AVRO = 50;

    private Weight() {}

    public static long of(Candidate candidate) {
        if (!(candidate instanceof Candidate.Valid valid)
                || candidate.verdicts().isEmpty()) {
            return estimate(candidate.delivery());
        }
        long weight = 0;
        for (Verdict verdict : candidate.verdicts()) {
            weight += of(verdict, valid.event(), candidate.delivery());
        }
        return weight;
    }

    /** The weight of a row that contains the whole delivery, as a rejection does and a receipt may. */
    public static long estimate(Delivery delivery) {
        return (long) OF_ROW + delivery.size();
    }

    /** One consumer's part of the weight. */
    public static long of(Verdict verdict, ValidEvent event, Delivery delivery) {
        return switch (verdict) {
            case Verdict.Rejected rejected ->
                estimate(delivery)
                        + rejected.violations().stream()
                                .mapToLong(each -> each.detail().length())
                                .sum();
            case Verdict.Accepted accepted -> {
                long decoded = AvroData.isAvro(event.datacontenttype()) ? (long) OF_AVRO * delivery.body().length : 0;
                yield OF_ROW + decoded + accepted.projection().length();
            }
        };
    }
}
