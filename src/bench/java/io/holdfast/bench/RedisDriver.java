package io.holdfast.bench;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Redis as a cache, with a blocking connection to the primary for each thread. It needs no client library. */
final class RedisDriver implements Driver {

    private static final int TIMEOUT_MILLIS = 15_000;
    private static final byte[] WAIT_FOR_REPLICA = RespConnection.command("WAIT", "1", "5000");

    private final Endpoint primary;
    private final Map<Integer, RespConnection> connections = new HashMap<>();

    RedisDriver(Settings settings) {
        primary = settings.nodes().getFirst();
    }

    /** Has no copies: those of Redis clients may be stale. */
    @Override
    public Cache cache(boolean copies, int thread) throws IOException {
        var connection = connections.get(thread);
        if (connection == null) {
            connection = new RespConnection(primary, TIMEOUT_MILLIS);
            connection.open();
            connections.put(thread, connection);
        }
        return new Entries(connection);
    }

    @Override
    public void close() {
        connections.values().forEach(RespConnection::close);
    }

    private record Entries(RespConnection connection) implements Cache {

        @Override
        public void fill(List<String> keys, byte[] value) throws IOException {
            var commands = new ByteArrayOutputStream();
            var text = new String(value, StandardCharsets.US_ASCII);
            keys.forEach(key -> commands.writeBytes(RespConnection.command("SET", key, text)));
            commands.writeBytes(WAIT_FOR_REPLICA);
            connection.send(commands.toByteArray());
            for (var _ : keys) {
                connection.reply();
            }
            if (connection.reply().equals("0")) {
                throw new IOException("no replica has confirmed a write");
            }
        }

        @Override
        public Entry get(String key) throws IOException {
            connection.send("GET", key);
            return new Entry(connection.reply().length(), 0);
        }

        @Override
        public long put(String key, byte[] value) throws IOException {
            fill(List.of(key), value);
            return 0;
        }
    }
}
