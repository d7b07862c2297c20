package dev.eventreceipts.faults;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A network between an instance and PostgreSQL that can fail. It reads the messages of PostgreSQL's protocol (a byte
 * for the type, four for the length, the content), so that it can swallow the response to a committed insert of
 * receipts.
 */
final class Proxy implements AutoCloseable {

    /** The state of the network. */
    enum Network {
        UP,
        /** Open connections are closed, and new ones are refused. */
        CUT,
        /** Nothing arrives, and no connection is closed. */
        SILENT
    }

    private final ServerSocket listener = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
    private final int target;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final AtomicInteger toSwallow = new AtomicInteger();
    private final AtomicInteger swallowed = new AtomicInteger();
    private volatile Network network = Network.UP;

    Proxy(int target) throws IOException {
        this.target = target;
        start(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    void set(Network state) {
        network = state;
        if (state == Network.CUT) {
            sockets.forEach(Proxy::close);
        }
    }

    /** Swallows the response to the next commit of receipts, and closes that connection. */
    void swallowCommit() {
        toSwallow.incrementAndGet();
    }

    int swallowed() {
        return swallowed.get();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                sockets.add(client);
                if (network == Network.CUT) {
                    close(client);
                } else {
                    new Connection(client).start();
                }
            } catch (IOException e) {
                // closed, or the server is down
            }
        }
    }

    private final class Connection {

        private final Socket client;
        private final Socket server;
        private final Set<String> inserts = new HashSet<>();
        private volatile boolean inserting;

        Connection(Socket client) throws IOException {
            this.client = client;
            try {
                server = new Socket(InetAddress.getLoopbackAddress(), target);
            } catch (IOException e) {
                close(client);
                throw e;
            }
            sockets.add(server);
        }

        void start() {
            Proxy.start(() -> copy(client, server, true));
            Proxy.start(() -> copy(server, client, false));
        }

        private void copy(Socket from, Socket to, boolean requests) {
            try (from;
                    to) {
                to.setTcpNoDelay(true);
                DataInputStream input = new DataInputStream(new BufferedInputStream(from.getInputStream()));
                DataOutputStream output = new DataOutputStream(new BufferedOutputStream(to.getOutputStream()));
                if (requests) { // the first message has no type
                    int length = input.readInt();
                    output.writeInt(length);
                    output.write(input.readNBytes(length - Integer.BYTES));
                    output.flush();
                }
                for (int type = input.read(); type >= 0; type = input.read()) {
                    int length = input.readInt();
                    byte[] content = input.readNBytes(length - Integer.BYTES);
                    if (requests) {
                        watch(type, content);
                    } else if (type == 'Z' && content[0] == 'I' && isSwallowed()) {
                        return;
                    }
                    while (network == Network.SILENT) {
                        LockSupport.parkNanos(1_000_000);
                    }
                    output.write(type);
                    output.writeInt(length);
                    output.write(content);
                    if (input.available() == 0) {
                        output.flush();
                    }
                }
            } catch (IOException e) {
                // one side is gone, so the other is closed
            } finally {
                sockets.remove(from);
            }
        }

        /** Notes the execution of a statement that inserts receipts: Parse names it, Bind uses it. */
        private void watch(int type, byte[] content) {
            if (type == 'P' || type == 'B') {
                String[] texts = new String(content, StandardCharsets.ISO_8859_1).split("\0", 3);
                if (type == 'P') {
                    if (texts[1].contains("insert into event_receipts_receipt")) {
                        inserts.add(texts[0]);
                    } else {
                        inserts.remove(texts[0]);
                    }
                } else if (inserts.contains(texts[1])) {
                    inserting = true;
                }
            }
        }

        /** Called when the server has ended a transaction. */
        private boolean isSwallowed() {
            boolean inserted = inserting;
            inserting = false;
            if (inserted && toSwallow.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                swallowed.incrementAndGet();
                return true;
            }
            return false;
        }
    }

    private static void start(Runnable work) {
        Thread thread = new Thread(work, "proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private static void close(Closeable closeable) {
        try {
            closeable.close();
        } catch (IOException e) {
            // gone already
        }
    }

    @Override
    public void close() {
        close(listener);
        set(Network.CUT);
    }
}
