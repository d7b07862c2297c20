package dev.eventreceipts.outbound.listener;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.test.WebhookTester;
import io.cloudevents.CloudEvent;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.validation.Validator;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import tools.jackson.databind.json.JsonMapper;

/**
 * Sends all examples of the npm package {@code @octokit/webhooks-examples} to records that a user would write.
 * {@code .ci/run} gets the package and runs this test.
 */
@SpringBootTest(
        classes = ListenerGitHubTests.Application.class,
        properties = {
            "spring.config.name=tested-application",
            "spring.jpa.open-in-view=false",
            "event-receipts.producers.phones.tenants=false",
            "event-receipts.producers.phones.secrets=made-up-secret"
        })
class ListenerGitHubTests {

    /** The events that have a listener of their own, whose id is the event's name. */
    private static final Set<String> WITH_OWN_RECORD =
            Set.of("issues", "issue_comment", "pull_request", "push", "release", "workflow_job");

    record User(long id, String login, URI htmlUrl) {}

    record Repository(
            long id,
            String fullName,
            @JsonProperty("private") boolean isPrivate,
            @Nullable String description,
            @Nullable Instant createdAt) {}

    record AnyEvent(
            @Nullable String action,
            @Nullable Repository repository,
            @Nullable User sender) {}

    enum State {
        OPEN,
        CLOSED
    }

    record Label(String name, String color) {}

    record Reactions(int totalCount, @JsonProperty("+1") int thumbsUp) {}

    record Issue(
            int number,
            String title,
            @Nullable String body,
            @Nullable State state,
            User user,
            @Nullable List<Label> labels,
            @Nullable Reactions reactions,
            Instant createdAt,
            @Nullable Instant closedAt) {}

    record IssueEvent(Issue issue) {}

    record Comment(long id, String body, User user, Instant createdAt) {}

    record CommentEvent(Issue issue, Comment comment) {}

    record Branch(String ref, String sha) {}

    record PullRequest(
            String title,
            State state,
            boolean draft,
            Branch head,
            Branch base,
            List<Label> labels,
            @Nullable Instant mergedAt) {}

    record PullRequestEvent(int number, PullRequest pullRequest) {}

    record Commit(String id, String message, OffsetDateTime timestamp, List<String> added, Set<String> modified) {}

    record Push(
            String ref,
            boolean forced,
            List<Commit> commits,
            @Nullable Commit headCommit,
            Repository repository) {}

    record Asset(String name, long size, URI browserDownloadUrl) {}

    record Release(
            String tagName,
            boolean prerelease,
            List<Asset> assets,
            @Nullable Instant publishedAt) {}

    record ReleaseEvent(Release release) {}

    enum JobStatus {
        QUEUED,
        WAITING,
        IN_PROGRESS,
        COMPLETED
    }

    record Job(long runId, JobStatus status, @Nullable String conclusion, Instant startedAt) {}

    record JobEvent(Job workflowJob) {}

    static class Bot {

        @WebhookListener(id = "any", from = "github", type = "*")
        void any(AnyEvent event, CloudEvent attributes) {
            String repository =
                    event.repository() == null ? null : event.repository().fullName();
            assertThat(attributes.getSubject()).startsWith(Objects.toString(repository, ""));
            assertThat(attributes.getExtension("repository")).isEqualTo(repository);
        }

        @WebhookListener(id = "issues", from = "github", type = "com.github.issues.*")
        void issue(IssueEvent event) {}

        @WebhookListener(id = "issue_comment", from = "github", type = "com.github.issue_comment.*")
        void comment(CommentEvent event) {}

        @WebhookListener(id = "pull_request", from = "github", type = "com.github.pull_request.*")
        void pullRequest(PullRequestEvent event) {}

        @WebhookListener(id = "push", from = "github", type = "com.github.push")
        void push(Push push) {}

        @WebhookListener(id = "release", from = "github", type = "com.github.release.*")
        void release(ReleaseEvent event) {}

        @WebhookListener(id = "workflow_job", from = "github", type = "com.github.workflow_job.*")
        void job(JobEvent event) {}
    }

    @EnableAutoConfiguration(exclude = DataJpaRepositoriesAutoConfiguration.class)
    @Import(Bot.class)
    static class Application implements WebMvcConfigurer {

        /** No request is validated here, and starting Hibernate Validator takes time. */
        @Override
        public Validator getValidator() {
            return Validator.forInstanceOf(Void.class, (value, errors) -> {});
        }
    }

    static Stream<Arguments> examples() {
        String file = Objects.requireNonNull(
                System.getProperty("github.examples"),
                "Set -Dgithub.examples to the package's api.github.com/index.json");
        return JsonMapper.shared()
                .readTree(Path.of(file))
                .valueStream()
                .flatMap(event -> event.get("examples")
                        .valueStream()
                        .map(example -> Arguments.of(event.get("name").asString(), example.toString())));
    }

    @ParameterizedTest(name = "{index}: {0}")
    @MethodSource("examples")
    void exampleReachesItsListeners(String event, String body, @Autowired WebhookTester webhooks) {
        var result = webhooks.send("github", event, body);

        assertThat(result).isDeliveredTo("any", WITH_OWN_RECORD.contains(event) ? event : "any");
    }
}
