package dev.eventreceipts.outbound.sender;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.outbound.attempt.Failures;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.util.ClassUtils;

class ExceptionFormatterTests {

    private static final String HANDLER = Books.class.getName();

    private final ExceptionFormatter formatter = new ExceptionFormatter(
            List.of(new Handler.BeanMethod(Books.class, ClassUtils.getMethod(Books.class, "book"))));

    public static class Books {
        public void book() {}
    }

    @Test
    void showsTheCausesAndTheFramesOfTheApplication() {
        Throwable root = withFrames(
                new SQLException("no column tax"),
                "org.postgresql.A",
                "org.postgresql.B",
                "org.postgresql.C",
                "com.zaxxer.D",
                "org.springframework.E",
                "dev.eventreceipts.Taxes",
                "dev.eventreceipts.Taxes$$SpringCGLIB$$0",
                HANDLER,
                "java.lang.Thread");
        Throwable failure =
                withFrames(new IllegalStateException("cannot book in_1", root), HANDLER, "java.lang.Thread");

        assertThat(formatter.format(failure)).isEqualTo("""
                java.lang.IllegalStateException: cannot book in_1
                    at %1$s.run(Code.java:7)
                Caused by: java.sql.SQLException: no column tax
                    at org.postgresql.A.run(Code.java:7)
                    at org.postgresql.B.run(Code.java:7)
                    at org.postgresql.C.run(Code.java:7)
                    ... 2 more
                    at dev.eventreceipts.Taxes.run(Code.java:7)
                    ... 1 more
                    at %1$s.run(Code.java:7)""".formatted(HANDLER));
        assertThat(formatter.summarize(failure))
                .isEqualTo("IllegalStateException in Taxes.run, caused by SQLException");
    }

    @Test
    void longMessagesDoNotDisplaceTheRootCause() {
        Throwable failure = new IOException("the disk is full");
        for (int i = 0; i < 20; i++) {
            failure = new IllegalStateException("x".repeat(10_000), failure);
        }

        assertThat(formatter.format(failure))
                .hasSizeLessThanOrEqualTo(Failures.MAX_ANSWER)
                .containsSubsequence(
                        "x […]\n    at ", "... 17 more causes", "Caused by: java.io.IOException: the disk is full");
    }

    private static Throwable withFrames(Throwable failure, String... classes) {
        failure.setStackTrace(Stream.of(classes)
                .map(name -> new StackTraceElement(name, "run", "Code.java", 7))
                .toArray(StackTraceElement[]::new));
        return failure;
    }
}
