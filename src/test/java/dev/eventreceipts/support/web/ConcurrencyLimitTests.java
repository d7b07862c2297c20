package dev.eventreceipts.support.web;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.eventreceipts.support.host.HeapBudget;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.util.function.ThrowingSupplier;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.method.HandlerMethod;

class ConcurrencyLimitTests {

    private final ConcurrencyLimit limit = new ConcurrencyLimit(new HeapBudget(512L << 20), Duration.ZERO);
    private final MockHttpServletResponse response = new MockHttpServletResponse();
    private final HandlerMethod handler =
            ThrowingSupplier.of(() -> new HandlerMethod(this, "toString")).get();

    @AfterEach
    void leaveRequest() {
        RequestContextHolder.resetRequestAttributes();
    }

    @Test
    void viewersLeaveRoomForAdministrators() {
        var first = begin("GET", "VIEWER");
        for (int i = 1; i < 6; i++) {
            begin("GET", "VIEWER");
        }

        assertThatThrownBy(() -> begin("GET", "VIEWER")).hasMessageContaining("503");
        assertThatNoException().isThrownBy(() -> begin("GET", "ADMIN"));

        end(first);
        assertThatNoException().isThrownBy(() -> begin("GET", "VIEWER"));
    }

    @Test
    void requestBeyondTheShareOfTheHeapIsRejectedUntilAnotherHasEnded() {
        var first = begin("GET", "ADMIN");
        for (int i = 1; i < 8; i++) {
            begin("GET", "ADMIN");
        }

        for (int i = 0; i < 10; i++) { // A refused viewer must not keep the permit for viewers.
            assertThatThrownBy(() -> begin("GET", "VIEWER"))
                    .isInstanceOf(ProblemException.class)
                    .hasMessageContaining("503");
        }
        assertThatNoException().isThrownBy(() -> begin("OPTIONS", "VIEWER"));

        end(first);
        assertThatNoException().isThrownBy(() -> begin("GET", "VIEWER"));
    }

    @Test
    void onlyQueriesThatParseALargeTreeTakeTurns() {
        byte[] dense = "{},".repeat(100_000).getBytes(StandardCharsets.UTF_8);
        var first = begin("GET", "ADMIN");
        ConcurrencyLimit.awaitTurnToParse(dense);
        ConcurrencyLimit.awaitTurnToParse(dense);
        begin("GET", "ADMIN");
        ConcurrencyLimit.awaitTurnToParse(dense);

        begin("POST", "ADMIN");
        assertThatThrownBy(() -> ConcurrencyLimit.awaitTurnToParse(dense)).hasMessageContaining("503");
        var withParameter = new MockHttpServletRequest("GET", "/console/event");
        withParameter.addParameter("export", "csv");
        begin(withParameter);
        assertThatThrownBy(() -> ConcurrencyLimit.awaitTurnToParse(dense)).hasMessageContaining("503");
        begin("GET", "ADMIN");
        assertThatNoException().isThrownBy(() -> ConcurrencyLimit.awaitTurnToParse(new byte[1 << 20]));
        assertThatThrownBy(() -> ConcurrencyLimit.awaitTurnToParse(dense)).hasMessageContaining("503");

        end(first);
        begin("GET", "ADMIN");
        assertThatNoException().isThrownBy(() -> ConcurrencyLimit.awaitTurnToParse(dense));
    }

    private MockHttpServletRequest begin(String method, String role) {
        var request = new MockHttpServletRequest(method, "/receipts");
        request.addUserRole("ROLE_" + role);
        return begin(request);
    }

    private MockHttpServletRequest begin(MockHttpServletRequest request) {
        RequestContextHolder.setRequestAttributes(new ServletRequestAttributes(request));
        limit.preHandle(request, response, handler);
        return request;
    }

    private void end(MockHttpServletRequest request) {
        limit.afterCompletion(request, response, handler, null);
    }
}
