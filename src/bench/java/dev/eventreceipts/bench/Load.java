package dev.eventreceipts.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Posts events over several connections, each time as soon as the previous response has arrived. Uses {@code wrk},
 * which leaves most of the processors to the receiver.
 */
final class Load {

    /** The line that {@code load.lua} prints at the end, if it has counted no errors. */
    private static final Pattern SUCCESS = Pattern.compile("result\t(?<responses>\\d+)\t(?<seconds>[\\d.]+)\t0\n");

    /** Numbers of events, from which their ids are made. No two loads of a benchmark share one. */
    private static long next;

    private Load() {}

    /** @param rate responses per second */
    record Result(long responses, double rate) {}

    /** Posts events that are new. */
    static Result first(int port, int connections, Duration time) throws IOException {
        ProcessBuilder wrk = new ProcessBuilder(
                        "wrk -t1 -c%d -d%ds --timeout 30s -s src/bench/load.lua http://127.0.0.1:%d"
                                .formatted(connections, time.toSeconds(), port)
                                .split(" "))
                .redirectErrorStream(true);
        wrk.environment().put("FIRST", Long.toString(next));
        String output = new String(wrk.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher figures = SUCCESS.matcher(output);
        if (!figures.find()) {
            throw new IllegalStateException(output);
        }
        long responses = Long.parseLong(figures.group("responses"));
        next += responses + connections; // the last ones may have been recorded without being counted
        return new Result(responses, responses / Double.parseDouble(figures.group("seconds")));
    }
}
