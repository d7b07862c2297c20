package dev.eventreceipts.core.provider;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

class TemplateTests {

    private final IncomingWebhook request = new IncomingWebhook(
            Map.of("X-Id", "7", "X-Signature", "t=1,v1=a")::get,
            "token=a%20b",
            null,
            "{\"name\":\"Käse\"}".getBytes(UTF_8));

    @ParameterizedTest
    @CsvSource(delimiter = ';', nullValues = "-", quoteCharacter = '`', textBlock = """
            ä{X-Id}.{/name}                 ; ä7.Käse
            {X-Signature:v1}{X-Signature:0} ; at=1
            {?token}                        ; a b
            {X-Other|/other|'none'}         ; none
            {X-Id}{X-Other}                 ; -
            {X-Id}[.{X-Other}][.{/name}]    ; 7.Käse
            {/name=Käse}yes                 ; yes
            {/name!=Käse}yes                ; -
            {X-Other=}absent                ; absent
            {"id":"{X-Id}"}                 ; {"id":"7"}
            """)
    void placeholdersAreFilledFromTheRequest(String template, @Nullable String expected) {
        assertThat(request.text(Template.valueOf(template))).isEqualTo(expected);
    }

    @Test
    void missingValueIsFoundInEachTemplateSeparately() {
        // Concatenated, the two brackets would make X-Time optional.
        assertThat(request.firstMissing(Template.valueOf("{X-Id}["), Template.valueOf("{X-Time}]"), null))
                .isEqualTo("header X-Time");
    }

    @Test
    void constantThatYamlReadsAsANumberOrABooleanIsATemplate() {
        for (Object constant : List.of(2, 20_260_101_000L, 1.5, true)) {
            var settings = Map.of("schema-version", constant, "extensions.live", constant);
            ProviderDefinition definition =
                    new Binder(new MapConfigurationPropertySource(settings)).bindOrCreate("", ProviderDefinition.class);

            assertThat(definition.attributes("urn:a", request))
                    .containsEntry("schemaversion", constant.toString())
                    .containsEntry("live", constant.toString());
        }
    }
}
