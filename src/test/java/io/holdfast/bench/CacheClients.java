package io.holdfast.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** The clients of the cache workload, each with a connection to one node and a seed of its own. */
record CacheClients(CacheStage stage, Zipf keys) {

    /** Sends the same request again and again, and expects this status. */
    record Asking(HttpConnection connection, HttpRequest request, int status) implements ClosedLoop.Client {

        @Override
        public ClosedLoop.Deed once() throws IOException {
            var response = connection.exchange(request);
            if (response.status != status) {
                throw new IOException(request + ": " + response);
            }
            return ClosedLoop.Deed.READ;
        }

        @Override
        public void close() {
            connection.close();
        }
    }

    /**
     * Reads and writes entries at random. The operations are drawn in advance, because drawing them during the
     * measurement would cost CPU time that {@link Asking} clients do not spend.
     */
    private static final class Mixing implements ClosedLoop.Client {

        /** How many operations are drawn before they repeat. */
        private static final int DRAWN = 8_192;

        private final CacheStage stage;
        private final int node;
        private final HttpConnection connection;
        private final int[] keys = new int[DRAWN];
        private final boolean[] writes = new boolean[DRAWN];
        private int next;

        private Mixing(CacheStage stage, int node, Zipf zipf, int writePercent) {
            this.stage = stage;
            this.node = node;
            this.connection = stage.connect(node);
            for (int draw = 0; draw < DRAWN; draw++) {
                keys[draw] = zipf.next();
                writes[draw] = zipf.percent(writePercent);
            }
        }

        @Override
        public ClosedLoop.Deed once() throws IOException {
            int key = keys[next];
            boolean isWrite = writes[next];
            next = (next + 1) % DRAWN;
            if (isWrite) {
                CacheStage.expectWritten(connection.exchange(stage.write(key)));
                return ClosedLoop.Deed.WRITE;
            }
            CacheStage.expectValue(connection.exchange(stage.read(node, key)));
            return ClosedLoop.Deed.READ;
        }

        @Override
        public void close() {
            connection.close();
        }
    }

    /** Clients that all send the request to one node. */
    List<ClosedLoop.Client> asking(int count, int node, HttpRequest request, int status) {
        request.bytesFor(stage.cluster().endpoints().get(node), ""); // built here, since clients share it
        return clients(count, number -> new Asking(stage.connect(node), request, status));
    }

    /** Clients that all read at one node. */
    List<ClosedLoop.Client> reading(int count, int node) {
        return clients(count, number -> new Mixing(stage, node, keys.seeded(number), 0));
    }

    /** Clients that read and write, spread over the nodes. */
    List<ClosedLoop.Client> mixing(int count, int writePercent) {
        return clients(count, number -> {
            int node = number % stage.nodes();
            return new Mixing(stage, node, keys.seeded(number), writePercent);
        });
    }

    private static List<ClosedLoop.Client> clients(int count, IntFunction<ClosedLoop.Client> client) {
        var clients = new ArrayList<ClosedLoop.Client>();
        for (int number = 0; number < count; number++) {
            clients.add(client.apply(number));
        }
        return clients;
    }
}
