package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Runs operations through the Java client of one system. Each driver is one instance of that client.
 *
 * <p>The implementations are in {@code src/bench-drivers}. Only {@code bench/run} compiles those of the peers, so
 * that the build does not depend on their clients. Each has a constructor that takes the {@link Settings}, and
 * overrides the methods for the parts in which its system takes part.
 */
interface Driver extends AutoCloseable {

    /**
     * How a driver connects.
     *
     * @param sessionTtl the TTL of sessions, if the system has any; empty for the client's default
     * @param instance the number of this instance, from 0
     */
    record Settings(List<Endpoint> nodes, Optional<Duration> sessionTtl, int instance) {

        /** The node of this instance. The instances take the nodes in turn, and the leader comes last. */
        Endpoint node(Endpoint leader) {
            return Endpoint.withLast(leader, nodes).get(instance % nodes.size());
        }
    }

    /** An exclusive lock, used by one thread. */
    interface Mutex {

        /** Waits for the lock, and returns a number that increases with each grant. */
        long acquire() throws IOException;

        void release() throws IOException;
    }

    /** The size of a value, and a number that increases with each write of its key; 0 if the system has none. */
    record Entry(int size, long version) {}

    /** A cache, used by one thread. */
    interface Cache {

        /** Creates the cache if necessary, and stores the value under each of the keys. */
        void fill(List<String> keys, byte[] value) throws IOException;

        /** Fails if the key is missing. */
        Entry get(String key) throws IOException;

        /** Returns the new version. */
        long put(String key, byte[] value) throws IOException;
    }

    /** Returns the lock of this name for the thread with the given number. */
    default Mutex mutex(String name, int thread) throws IOException {
        throw new UnsupportedOperationException("this driver has no locks");
    }

    /** @param copies whether the client keeps copies of entries, if it supports that */
    default Cache cache(boolean copies, int thread) throws IOException {
        throw new UnsupportedOperationException("this driver has no cache");
    }

    /** See {@link QueueClient.Connector}. A client that chooses nodes itself ignores the given one. */
    default QueueClient queue(Endpoint node, String name, int batch) throws IOException {
        throw new UnsupportedOperationException("this driver has no queues");
    }

    /** Like {@link #queue}, for single messages, with the given value for the client's prefetch setting. */
    default QueueClient prefetchingQueue(Endpoint node, String name, int prefetch) throws IOException {
        throw new UnsupportedOperationException("this driver has no queues");
    }

    /** Checks that the nodes form one cluster, and returns the version that they report. */
    default String probe() throws IOException {
        throw new UnsupportedOperationException("this driver has no probe");
    }

    @Override
    void close();
}
