package dev.eventreceipts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import dev.eventreceipts.autoconfigure.Settings;
import dev.eventreceipts.contract.ContractFiles;
import dev.eventreceipts.contract.TargetNames;
import dev.eventreceipts.host.Host;
import dev.eventreceipts.standalone.EventReceiptsApplication;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;

/** A start that fails on a setting or a contract says in one message where the mistake is and what is allowed. */
@ExtendWith(OutputCaptureExtension.class)
class SettingsTests {

    /** All settings and the contracts, without web server and database. */
    static class SettingsAndContracts {
        SettingsAndContracts(Environment environment, ApplicationContext context) throws Exception {
            Settings settings = new Settings(environment);
            BeanUtils.instantiateClass(
                    EventReceiptsApplication.class.getDeclaredConstructors()[0], settings, environment);
            Constructor<?> contracts = ContractFiles.class.getDeclaredConstructors()[0];
            settings.explainingFailures(() -> ((ContractFiles) BeanUtils.instantiateClass(
                            contracts,
                            settings.get(contracts.getParameterTypes()[0]),
                            (TargetNames) Set::of,
                            new Host(context)))
                    .declarations());
        }
    }

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            `event-receipts:\\n  boundary:\\n\\t  name: a`   | 3:1: not valid YAML: found character '\\t(TAB)' that cannot start any token
            `event-receipts:\\n  boundary: {}\\n boundry:`   | 3:2: not valid YAML: expected <block end>, but found '<block mapping start>'
            `event-receipts:\\n  boundry:\\n    name: a`     | 3:11: event-receipts.boundry is not a setting. Allowed below event-receipts: api-description, boundary
            `event-receipt:\\n  boundary:\\n    name: a`    | 3:11: event-receipt is not a setting. The settings of this program begin with event-receipts
            `boundary:\\n  name: a`                    | 2:9: boundary belongs below event-receipts. Check the indentation
            `server:\\n  event-receipts:\\n    contracts: a` | 3:16: server.event-receipts belongs at the top level. Check the indentation
            `event-receipts:\\n  server:\\n    port: 1`      | 3:11: event-receipts.server is not a setting. Allowed below event-receipts:
            `event-receipts.producers: [{ name: a, webhook: strpe }]` | 1:48: event-receipts.producers[0].webhook must be a description, or one of adyen,
            `event-receipts.producers: [{ name: a, webhook: stripe }]` | 1:36: event-receipts.producers[0].secrets is missing
            `event-receipts.producers: [{ name: a, webhook: square, secrets: [a] }]` | 1:36: event-receipts.producers[0].url is missing
            `event-receipts.producers: [{ name: a, webhook: adyen, secrets: [xy] }]` | 1:65: event-receipts.producers[0].secrets must have the form {hex}
            `event-receipts.producers: [{ name: a, webhook: slack, secrets: ["${UNSET}"] }]` | 1:65: event-receipts.producers[0].secrets has a placeholder
            `event-receipts.producers: [{ name: a, webhook: slack, secrets: [4821937e5520918344] }]` | 1:65: event-receipts.producers[0].secrets[0] was not read as a text: put the secret in quotes
            `event-receipts.producers: [{ name: a, webhook: slack, secrets: 012345670123 }]` | 1:64: event-receipts.producers[0].secrets was not read as a text
            `event-receipts.producers: [{ name: a, webhook: slack, secrets: [k,8HqZ3vLm0w] }]` | 1:65: event-receipts.producers[0].secrets is easy to guess
            `event-receipts.producers: [{ name: a, webhook: meta, verify-token: "${UNSET:}" }]` | 1:68: event-receipts.producers[0].verify-token has a placeholder
            `event-receipts.targets: [{ name: a, url: "http://a", idempotent: true, signing-key: "whsec_${UNSET}" }]` | 1:85: event-receipts.targets[0].signing-key must be whsec_ and at least 24 bytes
            `event-receipts:\\n  boundary: orders`           | 2:13: event-receipts.boundary must be a group of keys
            `event-receipts:\\n  boundary:\\n    name: A b`  | 3:11: event-receipts.boundary.name must consist of lower-case letters, digits and hyphens
            `event-receipts:\\n  max-event-size: big`        | 2:19: event-receipts.max-event-size must be a size, such as 256KB
            `event-receipts:\\n  max-event-size: 1`          | 2:19: event-receipts.max-event-size must be between 64KB and 64MB
            `event-receipts:\\n  require-subject: maybe`     | 2:20: event-receipts.require-subject must be true or false
            `event-receipts:\\n  schema-version:\\n    default: v1` | 3:14: event-receipts.schema-version.default must be an integer
            `event-receipts:\\n  schema-version:\\n    pointer: version` | 3:14: event-receipts.schema-version.pointer must be a JSON Pointer, such as /schemaVersion
            `event-receipts:\\n  operators:\\n    - { nam: a }`  | 3:14: event-receipts.operators[0].nam is not a setting. Allowed below event-receipts.operators[0]: name, password, role
            `event-receipts.targets:\\n  - { name: a, url: "http://me:secret@a_b" }` | 2:21: event-receipts.targets[0].url must be a valid http:// or https:// URL
            `event-receipts.targets:\\n  - { name: a, url: "http://a/b c" }` | 2:21: event-receipts.targets[0].url must be a valid http:// or https:// URL
            `event-receipts.targets:\\n  - { name: a, url: "http://a_b:port" }` | 2:21: event-receipts.targets[0].url must be a valid http:// or https:// URL
            `event-receipts.targets:\\n  - { name: a, url: "http://a", ssl-bundle: b }` | 2:45: event-receipts.targets[0].ssl-bundle needs a url that begins with https://
            """)
    void wrongSettingIsReportedWithItsPlace(String yaml, String message, CapturedOutput output) throws IOException {
        Path file = write("application.yaml", yaml.replace("\\n", "\n").replace("\\t", "\t"));

        assertFailedStart(output, "file:" + file + "] - " + message, "--spring.config.additional-location=" + file);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            `id: a\\n\\ttypes: [a]` | line 2, column 1: not valid YAML: found character '\\t(TAB)'
            `id: a\\ntype: [a]`     | line 2, column 1: unknown key type; allowed are id, types, result-version
            """)
    void wrongContractIsReportedWithItsPlace(String yaml, String message, CapturedOutput output) throws IOException {
        Path file = write("a.yaml", yaml.replace("\\n", "\n").replace("\\t", "\t"));

        assertFailedStart(output, file + ", " + message, "--event-receipts.contracts=" + directory);
    }

    private static void assertFailedStart(CapturedOutput output, String message, String argument) {
        assertThatException()
                .isThrownBy(() -> new SpringApplicationBuilder(SettingsAndContracts.class)
                        .web(WebApplicationType.NONE)
                        .run(
                                argument,
                                "--spring.main.lazy-initialization=false",
                                // application.yaml says so of contexts with a web server
                                "--logging.level.org.springframework.context=error"));
        assertThat(output.toString().replaceAll("\\s+", " "))
                .contains("Description: ")
                .contains(message)
                .doesNotContain(".java:", "Exception", "WARN");
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }
}
