package dev.eventreceipts.docs;

import static dev.eventreceipts.docs.ReferencePage.markdown;
import static dev.eventreceipts.docs.ReferencePage.sentence;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.therapi.runtimejavadoc.RuntimeJavadoc;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.fixtures.Project;
import dev.eventreceipts.support.web.ProblemType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Generates the manual's lists of error reasons, contract keys and endpoints. */
class ReferenceTests {

    /** The reasons for rejecting an event whose input is not stored. */
    private static final Set<Reason> NOT_STORED = Set.of(Reason.EVENT_TOO_LARGE, Reason.SOURCE_NOT_ALLOWED);

    @Test
    void manualListsEveryErrorReason() throws IOException {
        var page = new ReferencePage(this, "the Javadoc of ProblemType", """
                # Error reasons

                An error is a JSON document of the type `application/problem+json` ([RFC 9457](https://www.rfc-editor.org/rfc/rfc9457)).
                Programs should rely on its `reason`, and people should read its `detail`.
                """);

        page.paragraph("## Rejected events");
        page.paragraph("""
                These events are stored, so you can [replay](../payload-changes.md#replay-stored-events) them after a fix. The response lists all
                `violations`, and links to the stored `rejection`. A provider's webhook gets the same reason with the status 200.""");
        addProblems(page, true);
        page.paragraph("## Other errors");
        page.paragraph("If a producer gets one of these errors, it must send its event again.");
        addProblems(page, false);
        page.assertIsCommittedAs("errors.md");
    }

    private static void addProblems(ReferencePage page, boolean isStored) {
        page.table("Reason", "Status", "Meaning", "What to do");
        List<ProblemType> types = Stream.of(ProblemType.values())
                .sorted(Comparator.comparing(ProblemType::status))
                .toList();
        for (ProblemType type : types) {
            Optional<Reason> reason = Stream.of(Reason.values())
                    .filter(each -> each.name().equals(type.name()))
                    .findAny();
            if (reason.filter(each -> !NOT_STORED.contains(each)).isPresent() == isStored) {
                String advice = markdown(RuntimeJavadoc.getJavadoc(type).getComment());
                assertThat(advice).as("the Javadoc of %s", type).isNotEmpty();
                page.row(
                        "`" + reason.map(Reason::code).orElse(type.code()) + "`",
                        "" + type.status(),
                        sentence(type.title()),
                        advice);
            }
        }
    }

    @Test
    void manualListsEveryContractKey() throws IOException {
        JsonNode schema = readJson("src/main/resources/dev/eventreceipts/core/contract/contract.schema.json");
        var page = new ReferencePage(this, "contract.schema.json", """
                # Contract keys

                A contract is a YAML file in the directory `contracts`. [Contract files](../contracts.md) has examples. For completion in your editor,
                copy [`contract.schema.json`](../../main/resources/dev/eventreceipts/core/contract/contract.schema.json) into that directory, and begin
                each file with `# yaml-language-server: $schema=contract.schema.json`.
                """);

        addKeys(page.table("Key", "Required", "Meaning"), schema, schema, "");
        page.assertIsCommittedAs("contracts.md");
    }

    private static void addKeys(ReferencePage page, JsonNode root, JsonNode object, String prefix) {
        object.path("properties").forEachEntry((name, declared) -> {
            JsonNode key = resolve(root, declared);
            String meaning = key.path("description").asString("").replace("/<field>", "`/<field>`");
            if (key.has("enum")) {
                meaning += " One of "
                        + ReferencePage.code(key.path("enum")
                                .valueStream()
                                .map(JsonNode::asString)
                                .toList()) + ".";
            }
            if (key.has("default")) {
                meaning += " The default is `" + key.path("default").asString() + "`.";
            }
            boolean isRequired = object.path("required")
                    .valueStream()
                    .anyMatch(each -> each.asString().equals(name));
            page.row("`" + prefix + name + "`", isRequired ? "yes" : "", meaning.strip());
            addKeys(page, root, key, prefix + name + ".");
            addKeys(page, root, resolve(root, key.path("items")), prefix + name + "[].");
        });
    }

    @Test
    void manualListsEveryEndpoint() throws IOException {
        JsonNode api = readJson("src/docs/openapi.json");
        var page = new ReferencePage(this, "openapi.json", """
                # REST API

                In your own application, all paths begin with `/event-receipts`. [`openapi.json`](../openapi.json) also describes the responses, and the
                standalone program shows that description at `/console/api`.

                Producers authenticate [with a token or a signature](../security.md#let-producers-in). All other endpoints are for
                [operators](../security.md#let-operators-in): reading and checking a contract need the role `viewer`, and everything else needs `admin`.

                A member without a value is omitted, and is never `null`. Only your own data, such as a `projection`, can contain `null`.
                Times have the form `2026-01-15T10:00:00Z`.

                A list has the form `{"items": […]}`. The lists that are marked as *paged* take the parameter `limit`, which is 50 by default and at most 200.
                Pass a page's `next` as the parameter `cursor` to get the next page, and go on until `next` is absent, even if a page is empty.
                A page ends early with the item that fills a megabyte.
                The other lists come in one response.

                The filter `type` means the same on every endpoint: an exact type, or a prefix if it ends in `*`. All other filters of text are exact, except for `q`.

                The status 202 means that the work continues in the background. For a replay or an erasure, `Location` and `href` link to its progress.
                A decision about many messages changes up to 1,000 at once, and its entry in the audit log counts the further ones.

                Deliveries have these limits besides `event-receipts.max-event-size`:

                | Limit | Beyond it |
                |---|---|
                | The receipts of all deliveries in progress use 64 MB, but at least an eighth and at most a quarter of the heap. | `POST /events` and its check get 503 after two seconds. Webhooks, Kafka and `receive` wait for up to two minutes. |
                | A CloudEvent or a batch has 1,048,576 JSON names, values and brackets, which no body of 1 MiB exceeds. | The delivery gets 400, and is stored as `malformed-event`. |
                | Data without a media type has 100,000 of them. | It does not count as JSON. |
                | The values of one body are estimated to fit into a third of the heap. | The request gets 413. |
                | A commit has about 1,000 receipts, or up to 4 MB of projections and rejected inputs. | A request is committed in slices, in order. After a 503, send all of it again: the committed part is a duplicate. |
                | A response lists 8 MB of receipts and violations. | Each further event has its state, its first violation, and the number of receipts that are `omitted`. |
                | In a replay, the receipts of one rejected input for several consumers use an eighth of the heap. | The rejection stays open with `event-too-large`. Replay its events for one consumer at a time, and dismiss it. |

                [The changelog](../changelog.md) says what stays compatible. Any release may add members and enum values, so a generated client must
                tolerate them. With openapi-generator, use `-p disallowAdditionalPropertiesIfNotPresent=false,enumUnknownDefaultCase=true`.
                [`ClientTest`](../../test/client/ClientTest.java) shows how to use a generated client, which sends single events in structured mode.
                """);

        Map<String, List<Endpoint>> byTag = new TreeMap<>();
        api.path("paths")
                .forEachEntry((path, methods) -> ((ObjectNode) methods)
                        .without("parameters")
                        .forEachEntry((method, operation) -> byTag.computeIfAbsent(
                                        operation.at("/tags/0").asString(), tag -> new ArrayList<>())
                                .add(new Endpoint(method.toUpperCase(Locale.ROOT) + " " + path, operation))));
        byTag.forEach((tag, endpoints) -> {
            page.paragraph("## " + tag);
            endpoints.forEach(endpoint -> endpoint.addTo(page, api));
        });
        page.assertIsCommittedAs("api.md");
    }

    record Endpoint(String name, JsonNode operation) {

        void addTo(ReferencePage page, JsonNode api) {
            String summary = sentence(markdown(operation.path("summary").asString("")));
            String description = markdown(operation.path("description").asString(""));
            page.paragraph("### `" + name + "`");
            page.paragraph(description.startsWith(summary) ? description : summary + " " + description);

            Map<String, JsonNode> parameters = new LinkedHashMap<>();
            for (JsonNode parameter : operation.path("parameters")) {
                if (!parameter.path("in").asString().equals("path")) {
                    parameters.put(parameter.path("name").asString(), parameter);
                }
            }
            if (parameters.keySet().removeAll(Set.of("limit", "cursor"))) {
                page.paragraph("This list is *paged*.");
            }
            addInputs(page, "Parameters", parameters);

            Map<String, JsonNode> members = new LinkedHashMap<>();
            findMembers(api, operation.at("/requestBody/content/application~1json/schema"), "", members);
            addInputs(page, "Members of the body", members);
        }

        private static void findMembers(JsonNode api, JsonNode object, String prefix, Map<String, JsonNode> found) {
            resolve(api, object).path("properties").forEachEntry((name, member) -> {
                found.put(prefix + name, member);
                findMembers(api, member.has("oneOf") ? member.at("/oneOf/0") : member, prefix + name + ".", found);
            });
        }

        /** Names all inputs, and then explains those that have a description. */
        private static void addInputs(ReferencePage page, String heading, Map<String, JsonNode> inputs) {
            if (inputs.isEmpty()) {
                return;
            }
            StringBuilder text =
                    new StringBuilder(heading + ": " + ReferencePage.code(List.copyOf(inputs.keySet())) + ".\n\n");
            inputs.forEach((name, input) -> {
                String meaning = markdown(input.path("description").asString(""));
                if (!meaning.isEmpty()) {
                    text.append("- `%s`: %s\n".formatted(name, sentence(meaning)));
                }
            });
            page.paragraph(text.toString());
        }
    }

    private static JsonNode resolve(JsonNode root, JsonNode schema) {
        return schema.has("$ref") ? root.at(schema.path("$ref").asString().substring(1)) : schema;
    }

    private static JsonNode readJson(String file) {
        return JsonMapper.shared().readTree(Project.file(file));
    }
}
