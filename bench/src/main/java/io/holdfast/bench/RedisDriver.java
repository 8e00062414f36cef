package io.holdfast.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import redis.clients.jedis.Jedis;

/** Redis as a cache, with a connection of Jedis to the primary for each thread. */
final class RedisDriver implements Driver {

    private static final int TIMEOUT_MILLIS = 15_000;
    private static final int REPLICA_MILLIS = 5_000;

    private final Endpoint primary;
    private final Map<Integer, Jedis> connections = new HashMap<>();

    RedisDriver(Settings settings) {
        primary = settings.nodes().getFirst();
    }

    /** Has no copies: those of Redis clients may be stale. */
    @Override
    public Cache cache(boolean copies, int thread) {
        return new Entries(
                connections.computeIfAbsent(thread, _ -> new Jedis(primary.host(), primary.port(), TIMEOUT_MILLIS)));
    }

    @Override
    public void close() {
        connections.values().forEach(Jedis::close);
    }

    private record Entries(Jedis connection) implements Cache {

        /** Sends the writes and the wait for a replica together, which takes one round trip. */
        @Override
        public void fill(List<String> keys, byte[] value) throws IOException {
            try (var pipeline = connection.pipelined()) {
                var writes = keys.stream()
                        .map(key -> pipeline.set(key.getBytes(US_ASCII), value))
                        .toList();
                var replicas = pipeline.waitReplicas(1, REPLICA_MILLIS);
                pipeline.sync();
                if (!writes.stream().allMatch(write -> "OK".equals(write.get())) || replicas.get() == 0) {
                    throw new IOException("no replica has confirmed a write");
                }
            }
        }

        @Override
        public Entry get(String key) throws IOException {
            byte[] value = connection.get(key.getBytes(US_ASCII));
            if (value == null) {
                throw new IOException(key + " is missing");
            }
            return new Entry(value.length, 0);
        }

        @Override
        public long put(String key, byte[] value) throws IOException {
            fill(List.of(key), value);
            return 0;
        }
    }
}
