package dev.eventreceipts.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.query.Position;
import jakarta.servlet.ServletOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.web.DelegatingServletOutputStream;
import org.springframework.mock.web.MockHttpServletResponse;
import tools.jackson.databind.json.JsonMapper;

class ListingTests {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            =1+1     | "'=1+1"
            ` @A1`   | "' @A1"
            -2       | "'-2"
            a;+1     | "a;'+1"
            a-1, "ü" | "a-1, ""ü""\"
            """)
    void cellIsNeverAFormula(String text, String cell) throws IOException {
        var response = new MockHttpServletResponse();
        new Listing<>("id,absent", paging -> new Page<>(List.of(Map.of("id", text)), null))
                .export("events", true, JsonMapper.shared(), response);

        assertThat(response.getContentAsString()).isEqualTo("id,absent\n" + cell + ",\"\"\n");
    }

    @Test
    void pagesWithoutRowsLeaveEachLineValidJson() throws IOException {
        String next = new Position(Instant.EPOCH).toString();
        Page<Integer> empty = new Page<>(List.of(), next);
        var pages = List.of(empty, new Page<>(List.of(1, 2), next), empty, new Page<Integer>(List.of(), null))
                .iterator();
        var response = new MockHttpServletResponse();

        new Listing<>("id", paging -> pages.next()).export("events", false, JsonMapper.shared(), response);

        assertThat(response.getContentAsString()).isEqualTo(" 1\n2 \n");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void endlessExportEndsWhenTheClientHasGone(int rowsInAPage) throws IOException {
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();
        var response = new MockHttpServletResponse() {
            @Override
            public ServletOutputStream getOutputStream() {
                return new DelegatingServletOutputStream(closed);
            }
        };
        AtomicInteger pages = new AtomicInteger();
        var listing = new Listing<>("id", paging -> {
            assertThat(pages.incrementAndGet()).isOne();
            return new Page<>(Collections.nCopies(rowsInAPage, "row"), new Position(Instant.EPOCH).toString());
        });

        assertThatIOException().isThrownBy(() -> listing.export("events", false, JsonMapper.shared(), response));
    }
}
