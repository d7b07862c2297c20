package dev.eventreceipts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.fixtures.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.StringUtils;

/** The manual quotes code that the build runs, and its links lead somewhere. */
class DocumentationTests {

    private static final Path README = Project.file("README.md");
    private static final Path INDEX = Project.file("src/docs/README.md");

    /** The files that the build compiles or runs, without whitespace. */
    private static List<String> sources;

    @BeforeAll
    static void readSources() throws IOException {
        sources = new ArrayList<>();
        for (String directory : List.of("src/examples", "src/test", "http-samples")) {
            try (Stream<Path> files = Files.walk(Project.file(directory))) {
                for (Path file : files.filter(DocumentationTests::isSource).toList()) {
                    sources.add(StringUtils.trimAllWhitespace(Files.readString(file)));
                }
            }
        }
    }

    /** A directory {@code target} beside a {@code pom.xml} is build output, which may be out of date. */
    private static boolean isSource(Path file) {
        String name = file.toString().replace('\\', '/');
        return name.matches(".*\\.(java|properties)") && !name.matches(".*/src/examples/[^/]+/target/.*");
    }

    /** A quote may leave out what stands between its paragraphs, and between its imports. */
    @ParameterizedTest
    @MethodSource("pages")
    void codeIsQuotedFromAnApplication(Path page) throws IOException {
        assertThat(findAll("(?ms)^ *```(?:java|properties)\n(.*?)^ *```$", page).stream()
                        .flatMap(block -> Stream.of(block.split("\n\n|\n(?=import )"))))
                .allMatch(DocumentationTests::isInASource, "are in src/examples, src/test or http-samples");
    }

    private static boolean isInASource(String quote) {
        String text = StringUtils.trimAllWhitespace(quote);
        return sources.stream().anyMatch(source -> source.contains(text));
    }

    @Test
    void indexLinksEveryPage() throws IOException {
        assertThat(findAll("]\\(([^)#\\s]+)", INDEX).stream()
                        .map(link -> INDEX.resolveSibling(link).normalize()))
                .containsAll(findPagesIn("src/docs").stream()
                        .filter(page -> !page.equals(INDEX))
                        .toList());
    }

    /** The README, the manual, the examples' READMEs and the pages for contributors. */
    static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(README));
        for (String directory : List.of("src/docs", "src/examples", ".github")) {
            pages.addAll(findPagesIn(directory));
        }
        return pages;
    }

    private static List<Path> findPagesIn(String directory) throws IOException {
        try (Stream<Path> files = Files.walk(Project.file(directory))) {
            return files.filter(file -> file.toString().endsWith(".md")).toList();
        }
    }

    /** An example's POM can be copied into another project, so it names its versions itself. */
    @ParameterizedTest
    @ValueSource(strings = {"rabbitmq", "shop", "stock", "stripe"})
    void exampleUsesTheVersionsOfThisProject(String example) throws IOException {
        String versions = "(?s)(?:starter-parent|event-receipts)</artifactId>\\s+<version>(.*?)<";

        assertThat(findAll(versions, Project.file("src/examples", example, "pom.xml")))
                .hasSize(2)
                .isEqualTo(findAll(versions, Project.file("pom.xml")));
    }

    @ParameterizedTest
    @MethodSource("pages")
    void linksLeadToFilesAndHeadingsThatExist(Path page) throws IOException {
        for (String link : findAll("]\\((?!https?:)([^)\\s]+)\\)", page)) {
            String[] parts = link.split("#");
            Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);

            assertThat(target).exists();
            if (parts.length > 1) {
                assertThat(anchors(target)).as(link).contains(parts[1]);
            }
        }
    }

    /** Spring Boot 4.2 has renamed the setting, and older versions ignore the new name. */
    @Test
    void forwardedHeadersAreDocumentedForAllSupportedVersionsOfBoot() throws IOException {
        for (Path page : pages()) {
            String text = Files.readString(page);
            if (text.contains("server.request.header.forwarded")) {
                assertThat(text).as("%s", page).contains("server.forward-headers-strategy");
            }
        }
    }

    @Test
    void readmeHasAtMost150Lines() throws IOException {
        assertThat(Files.readAllLines(README)).hasSizeLessThanOrEqualTo(150);
    }

    /** Startup can reject a token that was pasted instead of its hash only if their lengths differ. */
    @ParameterizedTest
    @MethodSource("pages")
    void commandsPrintABareHashAndATokenOfAnotherLength(Path page) throws IOException {
        assertThat(findAll("(rand -hex 32|sha256sum(?! \\| cut))", page)).isEmpty();
    }

    private static Stream<String> anchors(Path page) throws IOException {
        return findAll("(?m)^#+ (.*)", page).stream()
                .map(heading -> heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", ""))
                .map(heading -> heading.replace(' ', '-'));
    }

    /** The first group of each match. */
    private static List<String> findAll(String regex, Path page) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(page))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
