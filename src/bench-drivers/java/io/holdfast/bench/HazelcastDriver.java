package io.holdfast.bench;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.config.NearCacheConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Hazelcast through one client, with the fastest kind of near cache: it returns the same object to all callers. */
final class HazelcastDriver implements Driver {

    private static final String WITH_COPIES = "copies";

    private final HazelcastInstance client;

    HazelcastDriver(Settings settings) {
        var nearCache = new NearCacheConfig(WITH_COPIES).setInMemoryFormat(InMemoryFormat.OBJECT);
        nearCache.getEvictionConfig().setSize(2 * CacheFixture.KEYS);
        var config = new ClientConfig()
                .setClusterName(Hazelcast.CLUSTER_NAME)
                .setProperty("hazelcast.logging.type", "none")
                .addNearCacheConfig(nearCache);
        config.getConnectionStrategyConfig()
                .getConnectionRetryConfig()
                .setClusterConnectTimeoutMillis(TimeUnit.MINUTES.toMillis(1));
        config.getNetworkConfig().getAutoDetectionConfig().setEnabled(false);
        settings.nodes().forEach(member -> config.getNetworkConfig().addAddress(member.authority()));
        client = HazelcastClient.newHazelcastClient(config);
    }

    @Override
    public Cache cache(boolean copies, int thread) {
        return new Entries(client.getMap(copies ? WITH_COPIES : "plain"));
    }

    @Override
    public void close() {
        client.shutdown();
    }

    private record Entries(IMap<String, byte[]> map) implements Cache {

        @Override
        public void fill(List<String> keys, byte[] value) {
            map.setAll(keys.stream().collect(Collectors.toMap(key -> key, _ -> value)));
        }

        @Override
        public Entry get(String key) throws IOException {
            byte[] value = map.get(key);
            if (value == null) {
                throw new IOException(key + " is missing");
            }
            return new Entry(value.length, 0);
        }

        @Override
        public long put(String key, byte[] value) {
            map.set(key, value);
            return 0;
        }
    }
}
