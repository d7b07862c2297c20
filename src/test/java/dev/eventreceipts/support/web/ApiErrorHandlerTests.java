package dev.eventreceipts.support.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.eventreceipts.support.query.Paging;
import java.net.URI;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.http.MediaType;
import org.springframework.test.context.junit.jupiter.web.SpringJUnitWebConfig;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.WebApplicationContext;
import org.springframework.web.servlet.config.annotation.EnableWebMvc;

@SpringJUnitWebConfig
class ApiErrorHandlerTests {

    @Configuration
    @EnableWebMvc
    @Import({ApiErrorHandler.class, WebConfiguration.class, Things.class})
    static class Application {}

    record Filter(@Nullable Instant from, @Nullable Long version) {}

    @RestController
    static class Things {

        @GetMapping("/things")
        Map<String, ?> list(Filter filter, Paging paging) {
            return Map.of("from", String.valueOf(filter.from()), "limit", String.valueOf(paging.limit()));
        }

        @GetMapping("/things/{id}")
        UUID get(@PathVariable UUID id) {
            return id;
        }

        @GetMapping("/search")
        String search(
                @RequestParam String name,
                @RequestParam(required = false) @Nullable UUID near,
                @RequestParam(name = "match-case", defaultValue = "false") boolean matchCase) {
            if (name.equals("down")) {
                throw new DataAccessResourceFailureException("secret");
            }
            return name;
        }

        @PostMapping("/things")
        Filter post(@RequestBody Filter filter) {
            return filter;
        }
    }

    private MockMvcTester http;

    @BeforeEach
    void prepare(@Autowired WebApplicationContext context) {
        http = MockMvcTester.from(context);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /things?size=5                    | Unknown parameter; allowed are cursor, from, limit, version.
            /things?From=2026-01-15T10:00:00Z | Unknown parameter; allowed are cursor, from, limit, version.
            /things?limit=0                   | limit must be an integer from 1 to 200.
            /things?limit=201                 | limit must be an integer from 1 to 200.
            /things?limit=ten                 | limit must be an integer.
            /things?limit=5&limit=5           | limit must be given once, with a value.
            /things?version=                  | version must be given once, with a value.
            /things?cursor=x                  | cursor must be the value of next from the previous page.
            /things?cursor=1-2                | cursor must be the value of next from the previous page.
            /things?from=2026-02-30T00:00:00Z | from must be a time with offset, such as 2026-01-15T10:00:00Z (in a URL, write + as %2B).
            /things?from=2026-01-15T10:00:00  | from must be a time with offset, such as 2026-01-15T10:00:00Z (in a URL, write + as %2B).
            /things?from=2026                 | from must be a time with offset, such as 2026-01-15T10:00:00Z (in a URL, write + as %2B).
            /things?from=-99999-01-01T00:00:00Z | from must be a time with offset, such as 2026-01-15T10:00:00Z (in a URL, write + as %2B).
            /things/7f3c7a52-1111-8111-8111-000000000000?x=1 | This endpoint has no parameters.
            /search                           | name is required.
            /search?name=a&match-case=x       | match-case must be true or false.
            /search?name=a&x=1                | Unknown parameter; allowed are match-case, name, near.
            /search?name=a&near=x             | near must be a UUID.
            """)
    void badParameterIsExplained(String path, String detail) {
        assertThat(http.get().uri(path).accept("text/html"))
                .hasStatus(400)
                .hasContentType(MediaType.APPLICATION_PROBLEM_JSON)
                .bodyJson()
                .isLenientlyEqualTo("""
                        {"type": "urn:event-receipts:problem:invalid-parameter", "status": 400, "detail": "%s"}
                        """.formatted(detail));
    }

    @Test
    void timeMayHaveAnyOffset() {
        assertThat(http.get().uri(URI.create("/things?from=2026-01-15T10:00:00%2B01:00")))
                .hasStatusOk()
                .bodyJson()
                .extractingPath("from")
                .isEqualTo("2026-01-15T09:00:00Z");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/nothing", "/things/no-uuid", "/things/"})
    void unknownAddressIsNotFound(String path) {
        assertThat(http.get().uri(path))
                .hasStatus(404)
                .hasContentType(MediaType.APPLICATION_PROBLEM_JSON)
                .bodyJson()
                .extractingPath("type")
                .isEqualTo("urn:event-receipts:problem:not-found");
    }

    @ParameterizedTest
    @ValueSource(strings = {"image/png", "yaml", "*/*;q=0"})
    void acceptHeaderNeverChangesTheOutcome(String accept) {
        assertThat(http.get().uri("/things").header("Accept", accept))
                .hasStatusOk()
                .hasContentType(MediaType.APPLICATION_JSON);
    }

    @Test
    void otherMethodIsAnsweredWithTheAllowedOnes() {
        assertThat(http.delete().uri("/things"))
                .hasStatus(405)
                .hasContentType(MediaType.APPLICATION_PROBLEM_JSON)
                .headers()
                .hasHeaderSatisfying(
                        "Allow", allow -> assertThat(allow).first(STRING).contains("GET", "POST"));
    }

    @ParameterizedTest
    @ValueSource(strings = {" ", "[", "7"})
    void bodyThatCannotBeReadIsABadParameter(String body) {
        assertThat(http.post().uri("/things").contentType("application/json").content(body))
                .hasStatus(400)
                .bodyJson()
                .extractingPath("detail")
                .isEqualTo("The request body is not valid JSON, or does not have the documented members.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"from": "never"}                 | from must be a time
            {"version": []}                   | version must be an integer
            {"version": 99999999999999999999} | version must be a value of its documented type and range
            """)
    void errorInABodyNamesItsMember(String body, String detail) {
        assertThat(http.post().uri("/things").contentType("application/json").content(body))
                .hasStatus(400)
                .bodyText()
                .contains(detail);
    }

    @Test
    void unreachableDatabaseIsTemporaryAndItsMessageStaysInside() {
        assertThat(http.get().uri("/search?name=down"))
                .hasStatus(503)
                .hasHeader("Retry-After", "2")
                .bodyText()
                .contains("ledger-unavailable")
                .doesNotContain("secret");
    }
}
