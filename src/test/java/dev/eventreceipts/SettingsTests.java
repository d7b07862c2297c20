package dev.eventreceipts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import dev.eventreceipts.autoconfigure.Settings;
import dev.eventreceipts.contract.ContractFiles;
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
            settings.explainingFailures(() -> BeanUtils.instantiateClass(
                    contracts,
                    settings.get(contracts.getParameterTypes()[0]),
                    (ContractFiles.TargetNames) Set::of,
                    new Host(context)));
        }
    }

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            `receiver:\\n  boundary:\\n\\t  name: a`   | 3:1: not valid YAML: found character '\\t(TAB)' that cannot start any token
            `receiver:\\n  boundary: {}\\n boundry:`   | 3:2: not valid YAML: expected <block end>, but found '<block mapping start>'
            `receiver:\\n  boundry:\\n    name: a`     | 3:11: receiver.boundry is not a setting. Allowed below receiver: api-description, boundary
            `reciever:\\n  boundary:\\n    name: a`    | 3:11: reciever is not a setting. The settings of this program begin with receiver
            `boundary:\\n  name: a`                    | 2:9: boundary belongs below receiver. Check the indentation
            `server:\\n  receiver:\\n    contracts: a` | 3:16: server.receiver belongs at the top level. Check the indentation
            `receiver:\\n  server:\\n    port: 1`      | 3:11: receiver.server is not a setting. Allowed below receiver:
            `receiver.producers: [{ name: a, webhook: strpe }]` | 1:42: receiver.producers[0].webhook must be a description, or one of adyen,
            `receiver.producers: [{ name: a, webhook: stripe }]` | 1:30: receiver.producers[0].secrets is missing
            `receiver.producers: [{ name: a, webhook: square, secrets: [a] }]` | 1:30: receiver.producers[0].url is missing
            `receiver.producers: [{ name: a, webhook: adyen, secrets: [xy] }]` | 1:59: receiver.producers[0].secrets must have the form {hex}
            `receiver.producers: [{ name: a, webhook: slack, secrets: ["${UNSET}"] }]` | 1:59: receiver.producers[0].secrets has a placeholder
            `receiver.producers: [{ name: a, webhook: slack, secrets: [4821937e5520918344] }]` | 1:59: receiver.producers[0].secrets[0] was not read as a text: put the secret in quotes
            `receiver.producers: [{ name: a, webhook: slack, secrets: 012345670123 }]` | 1:58: receiver.producers[0].secrets was not read as a text
            `receiver.producers: [{ name: a, webhook: slack, secrets: [k,8HqZ3vLm0w] }]` | 1:59: receiver.producers[0].secrets is easy to guess
            `receiver.producers: [{ name: a, webhook: meta, verify-token: "${UNSET:}" }]` | 1:62: receiver.producers[0].verify-token has a placeholder
            `receiver.targets: [{ name: a, url: "http://a", idempotent: true, signing-key: "whsec_${UNSET}" }]` | 1:79: receiver.targets[0].signing-key must be whsec_ and at least 24 bytes
            `receiver:\\n  boundary: orders`           | 2:13: receiver.boundary must be a group of keys
            `receiver:\\n  boundary:\\n    name: A b`  | 3:11: receiver.boundary.name must consist of lower-case letters, digits and hyphens
            `receiver:\\n  max-event-size: big`        | 2:19: receiver.max-event-size must be a size, such as 256KB
            `receiver:\\n  max-event-size: 1`          | 2:19: receiver.max-event-size must be between 64KB and 64MB
            `receiver:\\n  require-subject: maybe`     | 2:20: receiver.require-subject must be true or false
            `receiver:\\n  schema-version:\\n    default: v1` | 3:14: receiver.schema-version.default must be an integer
            `receiver:\\n  schema-version:\\n    pointer: version` | 3:14: receiver.schema-version.pointer must be a JSON Pointer, such as /schemaVersion
            `receiver:\\n  operators:\\n    - { nam: a }`  | 3:14: receiver.operators[0].nam is not a setting. Allowed below receiver.operators[0]: name, password, role
            `receiver.targets:\\n  - { name: a, url: "http://me:secret@a_b" }` | 2:21: receiver.targets[0].url must be a valid http:// or https:// URL
            `receiver.targets:\\n  - { name: a, url: "http://a/b c" }` | 2:21: receiver.targets[0].url must be a valid http:// or https:// URL
            `receiver.targets:\\n  - { name: a, url: "http://a_b:port" }` | 2:21: receiver.targets[0].url must be a valid http:// or https:// URL
            `receiver.targets:\\n  - { name: a, url: "http://a", ssl-bundle: b }` | 2:45: receiver.targets[0].ssl-bundle needs a url that begins with https://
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

        assertFailedStart(output, file + ", " + message, "--receiver.contracts=" + directory);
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
