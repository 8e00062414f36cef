package io.holdfast.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** The clients of the cache workload, each with a connection to one node and a seed of its own. */
record CacheClients(CacheFixture fixture, Zipf keys) {

    /** Sends the same request repeatedly, and expects the given status. */
    record RepeatingClient(HttpConnection connection, HttpRequest request, int status) implements ClosedLoop.Client {

        @Override
        public ClosedLoop.OperationKind once() throws IOException {
            var response = connection.exchange(request);
            if (response.status != status) {
                throw new IOException(request + ": " + response);
            }
            return ClosedLoop.OperationKind.READ;
        }

        @Override
        public void close() {
            connection.close();
        }
    }

    /** Accesses the cache's entries through one node. */
    private record AtNode(CacheFixture fixture, int node, HttpConnection connection) implements EntryMix.Store {

        @Override
        public void read(int key) throws IOException {
            CacheFixture.expectValue(connection.exchange(fixture.read(node, key)));
        }

        @Override
        public void write(int key) throws IOException {
            CacheFixture.expectWritten(connection.exchange(fixture.write(key)));
        }

        @Override
        public void close() {
            connection.close();
        }
    }

    /** Clients that all send the request to one node. */
    List<ClosedLoop.Client> asking(int count, int node, HttpRequest request, int status) {
        request.bytesFor(fixture.cluster().endpoints().get(node), ""); // encode now, as clients share it
        return clients(count, number -> new RepeatingClient(fixture.connect(node), request, status));
    }

    /** Clients that all read from one node. */
    List<ClosedLoop.Client> reading(int count, int node) {
        return clients(
                count,
                number -> new EntryMix(new AtNode(fixture, node, fixture.connect(node)), keys.seeded(number), 0));
    }

    /** Clients that read and write, spread over the nodes. */
    List<ClosedLoop.Client> mixing(int count, int writePercent) {
        return clients(count, number -> {
            int node = number % fixture.nodes();
            return new EntryMix(new AtNode(fixture, node, fixture.connect(node)), keys.seeded(number), writePercent);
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
