package io.holdfast.bench;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;

/** ZooKeeper through one Curator session. The instances are spread over the servers, starting with a follower. */
final class CuratorDriver implements Driver {

    private static final int TIMEOUT_SECONDS = 30;
    private static final int FILLERS = 32;
    private static final String ENTRIES = "/client-entries/";

    private final CuratorFramework session;

    CuratorDriver(Settings settings) throws IOException {
        session = CuratorFrameworkFactory.builder()
                .connectString(settings.node(ZooKeeper.leader(settings.nodes())).authority())
                .ensembleTracker(false)
                .retryPolicy(new ExponentialBackoffRetry(100, 3))
                .build();
        session.start();
        if (!call(() -> session.blockUntilConnected(TIMEOUT_SECONDS, TimeUnit.SECONDS))) {
            session.close();
            throw new IOException("no connection to ZooKeeper");
        }
    }

    @Override
    public Mutex mutex(String name, int thread) throws IOException {
        String path = "/client-locks/" + name;
        // a persistent parent, because the sequence numbers of a container restart when it is empty
        call(() -> session.create().orSetData().creatingParentsIfNeeded().forPath(path));
        return new Lock(new SequencedMutex(session, path));
    }

    /** Has no copies: those of Curator's caches may be stale. */
    @Override
    public Cache cache(boolean copies, int thread) {
        return new Entries(session);
    }

    @Override
    public void close() {
        session.close();
    }

    /** Curator declares {@code Exception} throughout. */
    private static <T> T call(Callable<T> operation) throws IOException {
        try {
            return operation.call();
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    private static final class SequencedMutex extends InterProcessMutex {

        SequencedMutex(CuratorFramework session, String path) {
            super(session, path);
        }

        /** The sequence number of the holder's node. */
        long sequence() {
            String path = getLockPath();
            return Long.parseLong(path.substring(path.lastIndexOf('-') + 1));
        }
    }

    private record Lock(SequencedMutex mutex) implements Mutex {

        @Override
        public long acquire() throws IOException {
            return call(() -> {
                mutex.acquire();
                return mutex.sequence();
            });
        }

        @Override
        public void release() throws IOException {
            call(() -> {
                mutex.release();
                return true;
            });
        }
    }

    private record Entries(CuratorFramework session) implements Cache {

        @Override
        public void fill(List<String> keys, byte[] value) throws IOException {
            call(() -> {
                Workers.run(FILLERS, worker -> {
                    for (int key = worker; key < keys.size(); key += FILLERS) {
                        String path = ENTRIES + keys.get(key);
                        call(() -> session.create()
                                .orSetData()
                                .creatingParentsIfNeeded()
                                .forPath(path, value));
                    }
                });
                return true;
            });
        }

        /** Sends the sync and the read together, which takes one round trip. */
        @Override
        public Entry get(String key) throws IOException {
            return call(() -> {
                var zooKeeper = session.getZookeeperClient().getZooKeeper();
                var synced = new CompletableFuture<Integer>();
                zooKeeper.sync(ENTRIES + key, (code, _, _) -> synced.complete(code), null);
                var stat = new Stat();
                byte[] value = zooKeeper.getData(ENTRIES + key, false, stat);
                var code = KeeperException.Code.get(synced.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
                if (code != KeeperException.Code.OK) {
                    throw KeeperException.create(code);
                }
                return new Entry(value.length, stat.getMzxid());
            });
        }

        @Override
        public long put(String key, byte[] value) throws IOException {
            return call(() -> session.setData().forPath(ENTRIES + key, value).getMzxid());
        }
    }
}
