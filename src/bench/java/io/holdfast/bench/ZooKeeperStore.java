package io.holdfast.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;

/** Stores the entries of an {@link EntryMix} as ZooKeeper znodes. */
record ZooKeeperStore(ZooKeeperClient client) implements EntryMix.Store {

    private static final int FILLERS = 32;
    private static final int TTL_SECONDS = 30;
    private static final byte[] VALUE = CacheFixture.VALUE.getBytes(StandardCharsets.US_ASCII);

    /** Writes every entry once. */
    static void fill(Cluster cluster) throws IOException, InterruptedException {
        Workers.run(FILLERS, worker -> {
            try (var client = connect(cluster, worker)) {
                client.open();
                for (int key = worker; key < CacheFixture.KEYS; key += FILLERS) {
                    client.add("k" + key, VALUE);
                }
            }
        });
    }

    /** Creates clients that are spread over the servers, and run the same operations as the Holdfast clients. */
    static List<EntryMix> mixing(Cluster cluster, int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> new EntryMix(
                        new ZooKeeperStore(connect(cluster, number)),
                        EntryMix.POPULARITY.seeded(number),
                        EntryMix.WRITE_PERCENT))
                .toList();
    }

    private static ZooKeeperClient connect(Cluster cluster, int number) {
        var servers = cluster.endpoints();
        return new ZooKeeperClient(servers.get(number % servers.size()), "entries", TTL_SECONDS);
    }

    @Override
    public void open() throws IOException {
        client.open();
    }

    @Override
    public void read(int key) throws IOException {
        if (client.read("k" + key).length != VALUE.length) {
            throw new IOException("unexpected value of k" + key);
        }
    }

    @Override
    public void write(int key) throws IOException {
        client.write("k" + key, VALUE);
    }

    @Override
    public void close() {
        client.close();
    }
}
