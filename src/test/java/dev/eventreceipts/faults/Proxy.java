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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A network between an instance and PostgreSQL that can fail. It reads the messages of PostgreSQL's protocol (a byte
 * for the type, four for the length, the content), so that it can swallow the response to a commit, and record the
 * statements of each round trip.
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
    private volatile int target;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final AtomicInteger toSwallow = new AtomicInteger();
    private final AtomicInteger swallowed = new AtomicInteger();
    private final AtomicLong bytesOfRows = new AtomicLong();
    private volatile String statementToSwallow = "";
    private volatile @Nullable List<String> roundTrips;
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

    /** Sends new connections to another port, as a change in DNS does. Open connections stay where they are. */
    void redirect(int port) {
        target = port;
    }

    /** Swallows the response to the next commit of receipts, and closes that connection. */
    void swallowCommit() {
        swallowCommitOf("insert into event_receipts_receipt");
    }

    /** Like {@link #swallowCommit}, for the next transaction that has a statement with this text. */
    void swallowCommitOf(String statement) {
        statementToSwallow = statement;
        toSwallow.incrementAndGet();
    }

    /**
     * Returns a list that gets the SQL of each further round trip when its response begins. It leaves out the pool's
     * pings, which have no SQL, and the driver's setup of a connection.
     */
    List<String> recordRoundTrips() {
        List<String> recorded = new CopyOnWriteArrayList<>();
        roundTrips = recorded;
        return recorded;
    }

    /** The size of the rows that the database has sent so far. */
    long bytesOfRows() {
        return bytesOfRows.get();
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
        private final Map<String, String> preparedByName = new HashMap<>();
        private final List<String> ofRoundTrip = new ArrayList<>();
        private final List<String> ofTransaction = new ArrayList<>();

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
                    if (!requests && type == 'D') {
                        bytesOfRows.addAndGet(length);
                    }
                    if (requests) {
                        watch(type, content);
                    } else {
                        endRoundTrip();
                        if (type == 'Z' && content[0] == 'I' && isSwallowed()) {
                            return;
                        }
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

        /**
         * Notes the execution of a statement. Query has its SQL. Otherwise, Parse names it, and Bind uses that name.
         */
        private synchronized void watch(int type, byte[] content) {
            String[] texts = new String(content, StandardCharsets.ISO_8859_1).split("\0", 3);
            if (type == 'P') {
                preparedByName.put(texts[0], texts[1]);
            } else if (type == 'B' || type == 'Q') {
                String sql = type == 'Q' ? texts[0] : preparedByName.getOrDefault(texts[1], "");
                ofRoundTrip.add(sql);
                ofTransaction.add(sql);
            }
        }

        private synchronized void endRoundTrip() {
            String sql = String.join(";", ofRoundTrip);
            ofRoundTrip.clear();
            List<String> recorded = roundTrips;
            if (recorded != null && !sql.isBlank() && !sql.startsWith("SET ")) {
                recorded.add(sql);
            }
        }

        /** Called when the server has ended a transaction. */
        private synchronized boolean isSwallowed() {
            boolean matches = ofTransaction.stream().anyMatch(sql -> sql.contains(statementToSwallow));
            ofTransaction.clear();
            if (matches && toSwallow.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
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
