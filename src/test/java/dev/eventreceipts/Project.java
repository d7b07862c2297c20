package dev.eventreceipts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The files of this checkout. Maven runs the tests in {@code target}, because the receiver would otherwise read the
 * {@code contracts} and the {@code application.yaml} that a developer has created in the checkout.
 */
public final class Project {

    /** Maven sets {@code basedir}. An IDE runs the tests in the checkout itself. */
    private static final Path ROOT = Path.of(System.getProperty("basedir", "")).toAbsolutePath();

    private Project() {}

    /** The absolute path of a file in the checkout, such as {@code src/docs/README.md}. */
    public static Path file(String first, String... more) {
        return ROOT.resolve(Path.of(first, more));
    }

    /** Asserts that a generated file has this content. With {@code -Dregenerate}, the file is written instead. */
    public static void assertGenerated(String name, String content) throws IOException {
        if (Boolean.getBoolean("regenerate")) {
            Files.writeString(file(name), content);
        }
        assertThat(file(name))
                .as("%s is out of date. Run this test again with -Dregenerate, and review the change", name)
                .usingCharset(StandardCharsets.UTF_8)
                .hasContent(content);
    }
}
