package dev.eventreceipts.bench;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * A TCP proxy on the loopback interface that simulates a network's round trip. It delays only what the client sends, by
 * the whole round trip, because each timer adds its own inaccuracy.
 */
final class DelayingProxy implements AutoCloseable {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final ServerSocket listener;
    private final int serverPort;
    private final Duration roundTrip;

    DelayingProxy(int port, int serverPort, Duration roundTrip) throws IOException {
        this.listener = new ServerSocket(port, 300, LOOPBACK);
        this.serverPort = serverPort;
        this.roundTrip = roundTrip;
        startDaemon(this::acceptConnections);
    }

    private void acceptConnections() {
        try {
            while (true) {
                Socket client = listener.accept();
                Socket server = new Socket(LOOPBACK, serverPort);
                startDaemon(() -> forward(client, server, roundTrip));
                startDaemon(() -> forward(server, client, Duration.ZERO));
            }
        } catch (IOException e) {
            if (!listener.isClosed()) {
                System.err.println("The proxy no longer accepts connections: " + e);
            }
        }
    }

    /** Copies bytes until either side disconnects, and then closes both sockets. */
    private static void forward(Socket source, Socket destination, Duration delay) {
        byte[] buffer = new byte[1 << 20];
        try (source;
                destination) {
            destination.setTcpNoDelay(true);
            InputStream input = source.getInputStream();
            for (int length = input.read(buffer); length > 0; length = input.read(buffer)) {
                parkUntil(System.nanoTime() + delay.toNanos());
                // Includes what has arrived meanwhile, so that a request in several chunks is delayed only once.
                while (length < buffer.length && input.available() > 0) {
                    length += input.read(buffer, length, buffer.length - length);
                }
                destination.getOutputStream().write(buffer, 0, length);
            }
        } catch (IOException e) {
            // The peer, or the thread for the opposite direction, has closed the connection.
        }
    }

    private static void parkUntil(long nanoTime) {
        while (nanoTime - System.nanoTime() > 0) {
            LockSupport.parkNanos(nanoTime - System.nanoTime());
        }
    }

    private static void startDaemon(Runnable task) {
        Thread thread = new Thread(task, "delaying-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    /** Stops accepting connections. An open connection ends when its client or the server closes it. */
    @Override
    public void close() throws IOException {
        listener.close();
    }
}
