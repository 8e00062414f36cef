package io.holdfast.bench;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/** Closes resources in the reverse order of their addition. */
final class Cleanup implements AutoCloseable {

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    <T extends AutoCloseable> T add(T resource) {
        resources.push(resource);
        return resource;
    }

    /** Closes all resources, even if one fails. */
    @Override
    public void close() throws IOException {
        Exception failure = null;
        while (!resources.isEmpty()) {
            try {
                resources.pop().close();
            } catch (Exception e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw new IOException("closing failed: " + failure, failure);
        }
    }
}
