package io.holdfast.web.routing;

import io.holdfast.core.Limit;
import io.holdfast.core.UsageReport;
import io.holdfast.core.UsageSource;
import io.holdfast.web.CapacityProblems;
import io.holdfast.web.ProblemException;
import jakarta.servlet.http.HttpServletRequest;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Load shedding: limits how many requests a node handles at a time, waits and streams included, and how many bytes their bodies
 * take, so that overload is answered with 429 and does not exhaust the heap.
 */
public final class LoadLimit implements UsageSource {

    /** Memory for a request besides its body: buffers of the connection, the stack of the thread, and objects made from them. */
    private static final int BYTES_PER_REQUEST = 64 * 1_024;

    private static final int REQUESTS_MIN = 256;

    /** The fraction of the heap for bodies, 1/8: a body is in memory two or three times, as received and as encoded again. */
    private static final int PART_FOR_BODIES = 8;

    /**
     * The fraction of the requests, 1/10, that subscriptions cannot take, so that locks can still be acquired. Acquisitions
     * that may wait can take half of it, so that keepalives and releases are still served. Large bodies cannot take
     * the same fraction of the bytes.
     */
    private static final int PART_RESERVED = 10;

    private final int requestsMax;
    private final int subscriptionsMax;
    private final int acquisitionsMax;
    private final long bodyBytesMax;
    private final long largeBodyBytesMax;
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicLong bodyBytes = new AtomicLong();

    public LoadLimit(int requestsMax, long bodyBytesMax) {
        this.requestsMax = requestsMax;
        this.subscriptionsMax = Math.max(1, requestsMax - Math.ceilDiv(requestsMax, PART_RESERVED));
        this.acquisitionsMax = subscriptionsMax + (requestsMax - subscriptionsMax) / 2;
        this.bodyBytesMax = bodyBytesMax;
        this.largeBodyBytesMax = bodyBytesMax - bodyBytesMax / PART_RESERVED;
    }

    /**
     * The limits for a heap of this size.
     *
     * @param requestsMax 0 derives the limit from the heap
     */
    public static LoadLimit of(long heapBytes, int requestsMax) {
        int most = Math.clamp(heapBytes / BYTES_PER_REQUEST, REQUESTS_MIN, Integer.MAX_VALUE);
        return new LoadLimit(requestsMax == 0 ? most : requestsMax, heapBytes / PART_FOR_BODIES);
    }

    /** Admits another request, if there is room. After {@code true}, call {@link #leave} when the request is done. */
    public boolean enter() {
        if (requests.incrementAndGet() <= requestsMax) {
            return true;
        }
        requests.decrementAndGet();
        return false;
    }

    /**
     * Checks a request that has {@linkplain #enter entered}; a mutation must be a {@link BufferedRequest}.
     *
     * @throws ProblemException if it asks to wait, and only the reserved part of the limit is left
     */
    void checkWait(HttpServletRequest request) {
        int used = requests.get();
        if (used > subscriptionsMax && used > maxFor(PollTimeout.holdOf(request))) {
            throw new ProblemException(CapacityProblems.overloaded(
                    "this node has reached its limit of waiting requests; try again shortly, or at another node"));
        }
    }

    private int maxFor(PollTimeout.Hold hold) {
        return switch (hold) {
            case NONE -> Integer.MAX_VALUE;
            case ACQUISITION -> acquisitionsMax;
            case SUBSCRIPTION -> subscriptionsMax;
        };
    }

    public void leave() {
        requests.decrementAndGet();
    }

    public int requests() {
        return requests.get();
    }

    public long bodyBytes() {
        return bodyBytes.get();
    }

    @Override
    public void reportUsage(UsageReport report) {
        int used = requests();
        // From that number on, subscriptions are rejected, so the limit is reached for them.
        report.add(Limit.REQUESTS, used, used >= subscriptionsMax ? used : requestsMax);
        long bytes = bodyBytes();
        report.add(Limit.REQUEST_BODIES, bytes, Math.max(bytes, largeBodyBytesMax));
    }

    /** The rejection of a request that exceeds a limit. */
    public static ProblemException full() {
        return new ProblemException(CapacityProblems.overloaded(
                "this node has reached its limit of concurrent requests; try again shortly"));
    }

    public Share share() {
        return new Share();
    }

    /** The memory that one request has reserved for its body, until this is closed. Not thread-safe. */
    public final class Share implements AutoCloseable {

        private long taken;

        private Share() {}

        /** @throws ProblemException if the additional bytes would exceed the limit for a body of this kind */
        public void take(int bytes, boolean isLarge) {
            if (bodyBytes.addAndGet(bytes) > (isLarge ? largeBodyBytesMax : bodyBytesMax)) {
                bodyBytes.addAndGet(-bytes);
                throw full();
            }
            taken += bytes;
        }

        @Override
        public void close() {
            bodyBytes.addAndGet(-taken);
            taken = 0;
        }
    }
}
