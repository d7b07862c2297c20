package dev.eventreceipts.test;

import dev.eventreceipts.autoconfigure.ReceiverContext;
import dev.eventreceipts.outbound.worker.AttemptEnded;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.host.HostDatabase;
import jakarta.servlet.ServletException;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpHeaders;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.util.Assert;

/** The receiver of one test context: its endpoints, its beans, and the attempts of its outbox. */
final class TestedReceiver {

    /** @param path relative to the application's context path */
    record Request(String path, @Nullable String query, Map<String, String> headers, byte[] body) {}

    private final ApplicationContext application;

    TestedReceiver(ApplicationContext application) {
        this.application = application;
    }

    /**
     * Publishes this context's attempts to {@link AttemptCollector}, once the receiver exists. This is needed even if
     * the context's tests use no tester, because other contexts may share its database.
     */
    void announceAttempts() {
        String database = database();
        ((ConfigurableApplicationContext) receiver().context())
                .addApplicationListener(ApplicationListener.forPayload(payload -> {
                    if (payload instanceof AttemptEnded attempt) {
                        AttemptCollector.announce(database, attempt);
                    }
                }));
    }

    AttemptCollector collectAttempts() {
        return AttemptCollector.open(database());
    }

    /** Calls the receiver as its servlet filter does, which works with and without a web server. */
    MockHttpServletResponse post(Request request) throws IOException, ServletException {
        requireRunning();
        var http = new MockHttpServletRequest("POST", request.path);
        http.setQueryString(request.query);
        request.headers.forEach(http::addHeader);
        http.addHeader(HttpHeaders.CONTENT_LENGTH, request.body.length);
        http.setContent(request.body);
        var response = new MockHttpServletResponse();
        receiver().router().answer(http, response);
        return response;
    }

    void requireRunning() {
        Assert.state(
                ((ConfigurableApplicationContext) receiver().context()).isRunning(),
                "The application is not ready yet, or its context is paused or stopped, so no listener runs.");
    }

    boolean isClosed() {
        return !((ConfigurableApplicationContext) application).isActive();
    }

    String path() {
        return receiver().router().path();
    }

    <T> T getBean(Class<T> type) {
        return receiver().context().getBean(type);
    }

    private String database() {
        return getBean(HostDatabase.class).url() + " " + getBean(Database.class).schema();
    }

    private ReceiverContext receiver() {
        return application.getBean(ReceiverContext.class);
    }
}
