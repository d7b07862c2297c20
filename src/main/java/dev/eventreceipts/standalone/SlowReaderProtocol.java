package dev.eventreceipts.standalone;

import dev.eventreceipts.support.web.ConcurrencyLimit;
import jakarta.servlet.ServletException;
import java.io.IOException;
import java.time.Duration;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.apache.coyote.AbstractProtocol;
import org.apache.coyote.Processor;
import org.apache.coyote.http11.Http11NioProtocol;
import org.apache.coyote.http11.Http11Processor;
import org.apache.tomcat.util.net.AbstractEndpoint.Handler.SocketState;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;

/**
 * Gives the writes of an export a timeout of their own, so that a slow script gets all of it. Tomcat has only the
 * setting {@code connection-timeout}, which must stay short, because it also limits the pauses in a request's headers
 * and body, and the time for which an unread response keeps its memory. Tomcat creates this class by its name.
 */
public final class SlowReaderProtocol extends Http11NioProtocol {

    /**
     * A write continues only when the client has drained a large part of the sockets' buffers, which hold megabytes. At
     * 20 lines a second, that takes minutes. {@code nginx.conf} has the same limit for exports.
     */
    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(30);

    private static final ScopedValue<SocketWrapperBase<?>> SOCKET = ScopedValue.newInstance();

    /** Lets the server use this protocol. */
    static void install(TomcatServletWebServerFactory server) {
        server.setProtocol(SlowReaderProtocol.class.getName());
        server.addEngineValves(new ValveBase(/* asyncSupported= */ true) {
            @Override
            public void invoke(Request request, Response response) throws IOException, ServletException {
                if (SOCKET.isBound()) { // It is not bound for HTTP/2.
                    SocketWrapperBase<?> socket = SOCKET.get();
                    // The connection's previous request may have been an export.
                    socket.setWriteTimeout(
                            ((AbstractProtocol<?>) request.getConnector().getProtocolHandler()).getConnectionTimeout());
                    Runnable waitLonger = () -> socket.setWriteTimeout(WRITE_TIMEOUT.toMillis());
                    request.setAttribute(ConcurrencyLimit.ON_EXPORT, waitLonger);
                }
                getNext().invoke(request, response);
            }
        });
    }

    @Override
    protected Processor createProcessor() {
        return new Http11Processor(this, getAdapter()) {
            @Override
            public SocketState service(SocketWrapperBase<?> socket) throws IOException {
                return ScopedValue.where(SOCKET, socket).call(() -> super.service(socket));
            }
        };
    }
}
