package io.holdfast.bench;

import java.io.IOException;
import java.util.List;

/**
 * Runs operations through the Java client of one system. Each driver is one instance of that client.
 *
 * <p>An implementation overrides the methods for the parts in which its system takes part.
 */
interface Driver extends AutoCloseable {

    /**
     * How a driver connects.
     *
     * @param instance the number of this instance, from 0
     */
    record Settings(List<Endpoint> nodes, int instance) {

        /** The node of this instance. The instances take the nodes in turn, and the leader comes last. */
        Endpoint node(Endpoint leader) {
            return Endpoint.withLast(leader, nodes).get(instance % nodes.size());
        }
    }

    /** Connects an instance of a client. */
    interface Factory {
        Driver connect(Settings settings) throws IOException;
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

    /** See {@link QueueClient.Connector}. */
    default QueueClient queue(String name, int batch) throws IOException {
        throw new UnsupportedOperationException("this driver has no queues");
    }

    /** Like {@link #queue}, for single messages, with the given value for the client's prefetch setting. */
    default QueueClient prefetchingQueue(String name, int prefetch) throws IOException {
        throw new UnsupportedOperationException("this driver has no queues");
    }

    @Override
    void close();
}
