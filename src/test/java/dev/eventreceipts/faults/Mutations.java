package dev.eventreceipts.faults;

import dev.eventreceipts.fixtures.ReceiverClient;
import java.util.List;
import java.util.Random;

/** Valid requests with random errors. */
final class Mutations {

    /** Text that breaks parsers: separators, control characters, parts of UTF-8 sequences, misplaced words. */
    private static final List<String> ODD = List.of(
            ("\0|\r|\n|\r\n|\t| |:|;|,|%|%zz|%00|%ff|\"|\\|\\u0000|\\ud800|\u00c3|\u00ff\u00fe|\u00ef\u00bb\u00bf|{|}|[|]|null"
                            + "|true|-|-0|1e999999999|99999999999999999999|0x10|chunked|gzip|identity|100-continue|close"
                            + "|application/xml|application/cloudevents-batch+json|*/*|; charset=|ce-|ce-data: x\r\n"
                            + "|ce-id: y\r\n|Content-Length: 5\r\n|Transfer-Encoding: chunked\r\n|Expect: 100-continue\r\n")
                    .split("\\|"));

    private final Random random;

    Mutations(Random random) {
        this.random = random;
    }

    /** A valid request in binary or structured mode, with a length or chunked. */
    String valid(String id) {
        String data = ReceiverClient.data(1, "paid");
        StringBuilder request = new StringBuilder("POST /events HTTP/1.1\r\nHost: x\r\n");
        String body = data;
        if (random.nextBoolean()) {
            ReceiverClient.headers(id).forEach((name, value) -> request.append(name + ": " + value + "\r\n"));
        } else {
            request.append("Content-Type: application/cloudevents+json\r\n");
            body = """
                    {"specversion":"1.0","id":"%s","source":"%s","type":"%s","subject":"order-104","data":%s}""".formatted(id, ReceiverClient.SOURCE, ReceiverClient.TYPE, data);
        }
        return random.nextInt(4) == 0
                ? request + "Transfer-Encoding: chunked\r\n\r\n" + Integer.toHexString(body.length()) + "\r\n" + body
                        + "\r\n0\r\n\r\n"
                : request + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    }

    /** A valid request with one to four mutations. */
    String mutated(String id) {
        StringBuilder request = new StringBuilder(valid(id));
        for (int i = random.nextInt(4); i >= 0 && request.length() > 1; i--) {
            int start = random.nextInt(request.length());
            int end = Math.min(request.length(), start + 1 + random.nextInt(20));
            String odd = ODD.get(random.nextInt(ODD.size()));
            switch (random.nextInt(6)) {
                case 0 -> request.setCharAt(start, (char) (request.charAt(start) ^ 1 << random.nextInt(8)));
                case 1 -> request.delete(start, end);
                case 2 -> request.insert(start, odd);
                case 3 -> request.replace(start, end, odd);
                case 4 -> request.insert(random.nextInt(request.length()), request.substring(start, end));
                default -> request.setLength(start);
            }
        }
        return request.toString();
    }

    /** Tomcat itself answers an unknown transfer encoding with 501 and another protocol version with 505. */
    static boolean isAllowed(String request, int status) {
        return status < 500
                || status == 501 && request.toLowerCase(java.util.Locale.ROOT).contains("transfer-encoding")
                || status == 505 && !request.startsWith("POST /events HTTP/1.1\r\n");
    }
}
