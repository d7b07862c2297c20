package dev.eventreceipts.core.producer;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.springframework.util.Assert;

/**
 * The partitions of a Kafka topic that one database reads. Of eight partitions, shard 1/4 has 0 and 4, shard 2/4 has 1
 * and 5, and so on. This rule must never change, because the records of a Kafka key would then go to another database.
 *
 * @param number from 1 to the count
 */
public record Shard(int number, int count) {

    private static final Pattern SYNTAX = Pattern.compile("(?<number>[1-9]\\d{0,3})/(?<count>[1-9]\\d{0,3})");

    private static final String RULE = "shard must be a number and the count of all shards, from 1/4 to 4/4 for four";

    public static final Shard WHOLE_TOPIC = new Shard(1, 1);

    public Shard {
        Assert.isTrue(number <= count, RULE);
    }

    /** @throws IllegalArgumentException unless the text is a shard such as {@code 1/4} */
    public static Shard parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        Assert.isTrue(parts.matches(), RULE);
        return new Shard(Integer.parseInt(parts.group("number")), Integer.parseInt(parts.group("count")));
    }

    /** The partitions that belong to this shard, given the topic's total number of partitions. */
    public List<Integer> partitions(int total) {
        return IntStream.range(0, total)
                .filter(partition -> partition % count == number - 1)
                .boxed()
                .toList();
    }

    @Override
    public String toString() {
        return number + "/" + count;
    }
}
