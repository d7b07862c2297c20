package dev.eventreceipts.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * Posts events over several connections, each time as soon as the previous response has arrived. Uses {@code wrk},
 * which leaves most of the processors to the receiver.
 */
final class Load {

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
        String[] figures =
                output.substring(output.indexOf("result\t") + 1).trim().split("\t");
        if (figures.length != 4 || !figures[3].equals("0")) {
            throw new IllegalStateException(output);
        }
        long responses = Long.parseLong(figures[1]);
        next += responses + connections; // the last ones may have been recorded without being counted
        return new Result(responses, responses / Double.parseDouble(figures[2]));
    }
}
