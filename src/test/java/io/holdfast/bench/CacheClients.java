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

    /** The entries of the cache as one node serves them. */
    private record AtNode(CacheStage stage, int node, HttpConnection connection) implements EntryMix.Store {

        @Override
        public void read(int key) throws IOException {
            CacheStage.expectValue(connection.exchange(stage.read(node, key)));
        }

        @Override
        public void write(int key) throws IOException {
            CacheStage.expectWritten(connection.exchange(stage.write(key)));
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
        return clients(
                count, number -> new EntryMix(new AtNode(stage, node, stage.connect(node)), keys.seeded(number), 0));
    }

    /** Clients that read and write, spread over the nodes. */
    List<ClosedLoop.Client> mixing(int count, int writePercent) {
        return clients(count, number -> {
            int node = number % stage.nodes();
            return new EntryMix(new AtNode(stage, node, stage.connect(node)), keys.seeded(number), writePercent);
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
