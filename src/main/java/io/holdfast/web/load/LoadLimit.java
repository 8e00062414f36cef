package io.holdfast.web.load;

import io.holdfast.core.Limit;
import io.holdfast.core.UsageReport;
import io.holdfast.core.UsageSource;
import io.holdfast.web.BufferedRequest;
import io.holdfast.web.CapacityProblems;
import io.holdfast.web.MemoryRefusedException;
import io.holdfast.web.PollTimeout;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemType;
import io.holdfast.web.RequestMemory;
import jakarta.servlet.http.HttpServletRequest;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Load shedding: charges connections, requests and their content to a budget of heap, so that overload is answered with
 * 429 and does not end the node.
 *
 * <p>Subscriptions and large content cannot use the last part of the budget, the reserve, so that locks can still be
 * acquired. Acquisitions that wait can take half of it. Requests that do not wait can always use that much memory,
 * however many others wait, so that keepalives, releases and sends are still served.
 */
public final class LoadLimit implements UsageSource {

    /** Fits the largest batch, and 50 small requests beside it. */
    static final long RESERVE_BYTES_MIN = 24L << 20;

    /** The reserve is a tenth of the budget, and of the configured number of requests. */
    private static final int PART_RESERVED = 10;

    /** The part of the reserve that large content can never take. */
    private static final long SMALL_ONLY_BYTES = 4L << 20;

    /** Connections can exceed the budget, so that rejections and health probes are served. Beyond this, they are shed. */
    private static final long SHEDDING_EXCESS_BYTES = 8L << 20;

    /** Content counts as large beyond this size. */
    private static final long SMALL_BYTES_MAX = 128L << 10;

    /** Tomcat's buffers for a request, the stack of its thread, and its objects. */
    private static final long REQUEST_BYTES = 78L << 10;

    /** Tomcat has two buffers of the size of the flow control window for the body of a request over HTTP/2. */
    private static final long HTTP2_BODY_BYTES = 128L << 10;

    /** This much of what a waiting request reserves is part of its wait, such as its connection to the leader. */
    private static final long WAIT_CONTENT_BYTES = 48L << 10;

    private final LongSupplier budget;
    private final int requestsMax;
    private final int subscriptionsMax;
    private final int acquisitionsMax;
    private final AtomicInteger requests = new AtomicInteger();

    /** The memory of the requests that do not wait, and all content. */
    private final AtomicLong activeBytes = new AtomicLong();

    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicLong contentBytes = new AtomicLong();
    private volatile LongSupplier connectionBytes = () -> 0;

    /** @param requestsMax a limit of the number of requests; 0 if only memory limits them */
    public LoadLimit(LongSupplier budget, int requestsMax) {
        this.budget = budget;
        this.requestsMax = requestsMax == 0 ? Integer.MAX_VALUE : requestsMax;
        this.subscriptionsMax = Math.max(1, this.requestsMax - Math.ceilDiv(this.requestsMax, PART_RESERVED));
        this.acquisitionsMax = subscriptionsMax + (this.requestsMax - subscriptionsMax) / 2;
    }

    /**
     * Sets the sources of the memory that connections take.
     *
     * @param bytes the memory of the open connections, apart from their requests
     * @param busy how many have a request in progress, even if its headers are incomplete or it has been rejected
     */
    public void countConnections(LongSupplier bytes, IntSupplier busy) {
        connectionBytes = () -> bytes.getAsLong() + REQUEST_BYTES * Math.max(0, busy.getAsInt() - requests.get());
    }

    private long idleBytes() {
        return waitingBytes.get() + connectionBytes.getAsLong();
    }

    /** The part of the budget that is unused; negative if it is exceeded. */
    private long freeBytes() {
        return budget.getAsLong() - idleBytes() - activeBytes.get();
    }

    private static long reserveOf(long budgetBytes) {
        return Math.max(RESERVE_BYTES_MIN, budgetBytes / PART_RESERVED);
    }

    private long activeBytesMax(boolean isLarge) {
        long all = budget.getAsLong();
        long reserve = reserveOf(all);
        return isLarge
                ? Math.max(reserve - SMALL_ONLY_BYTES, all - reserve - idleBytes())
                : Math.max(reserve, all - idleBytes());
    }

    /** The memory that is left for further requests of this kind to wait; negative if they exceed their part. */
    private long roomToWait(PollTimeout.Hold hold) {
        return freeBytes() - reserveOf(budget.getAsLong()) / (hold == PollTimeout.Hold.SUBSCRIPTION ? 1 : 2);
    }

    /** Whether connections should be closed after their response, to make room for others. */
    public boolean shedsConnections() {
        return freeBytes() < -SHEDDING_EXCESS_BYTES;
    }

    /** Whether there is room for another connection. */
    public boolean acceptsConnections() {
        return freeBytes() > -RESERVE_BYTES_MIN;
    }

    /**
     * Admits a request, and makes the admission its {@link RequestMemory}. Close that when the request is done.
     *
     * @throws ProblemException if there is no room for it
     */
    public Admission admit(HttpServletRequest request) {
        boolean hasHttp2Body =
                request.getProtocol().equals("HTTP/2.0") && !request.getMethod().equals("GET");
        var admission = new Admission(REQUEST_BYTES + (hasHttp2Body ? HTTP2_BODY_BYTES : 0));
        int count = requests.incrementAndGet();
        if (activeBytes.addAndGet(admission.fixedBytes) > activeBytesMax(false) || count > requestsMax) {
            admission.close();
            throw overloaded("this node has reached its limit of concurrent requests");
        }
        request.setAttribute(RequestMemory.ATTRIBUTE, admission);
        return admission;
    }

    /**
     * Checks a request that has been {@linkplain #admit admitted}; a mutation must be a {@link BufferedRequest}.
     *
     * @throws ProblemException if it asks to wait, and there is no room for that
     */
    public void checkWait(HttpServletRequest request) {
        var hold = PollTimeout.holdOf(request);
        if (hold == PollTimeout.Hold.NONE) {
            return;
        }
        int countMax = hold == PollTimeout.Hold.SUBSCRIPTION ? subscriptionsMax : acquisitionsMax;
        if (requests.get() > countMax || roomToWait(hold) < 0) {
            throw overloaded("this node has reached its limit of waiting requests");
        }
        if (RequestMemory.of(request) instanceof Admission admission) {
            admission.beginWait();
        }
    }

    private static ProblemException overloaded(String cause) {
        return new ProblemException(CapacityProblems.overloaded(cause + "; try again shortly, or at another node"));
    }

    public int requests() {
        return requests.get();
    }

    /** The memory that requests have reserved for their content. */
    public long contentBytes() {
        return contentBytes.get();
    }

    /** Reports each limit as reached once it rejects subscriptions or large content. */
    @Override
    public void reportUsage(UsageReport report) {
        int used = requests();
        long room = roomToWait(PollTimeout.Hold.SUBSCRIPTION) / REQUEST_BYTES;
        boolean isReached = room <= 0 || used >= subscriptionsMax;
        report.add(Limit.REQUESTS, used, isReached ? Math.max(1, used) : Math.min(requestsMax, used + room));
        long content = contentBytes();
        report.add(Limit.REQUEST_BODIES, content, content + Math.max(1, activeBytesMax(true) - activeBytes.get()));
    }

    /** The memory that is charged for one request, until this is closed. */
    public final class Admission implements RequestMemory, AutoCloseable {

        private long fixedBytes;
        private long waiting;
        private long waitAllowance;
        private long content;
        private boolean closed;

        private Admission(long fixedBytes) {
            this.fixedBytes = fixedBytes;
        }

        /** Moves the memory of the request out of the part that requests without a wait can always use. */
        private synchronized void beginWait() {
            long bytes = fixedBytes + content;
            release(content);
            activeBytes.addAndGet(-fixedBytes);
            fixedBytes = 0;
            waitAllowance = WAIT_CONTENT_BYTES;
            addWaiting(bytes);
        }

        private void addWaiting(long bytes) {
            waiting += bytes;
            waitingBytes.addAndGet(bytes);
        }

        @Override
        public synchronized void reserve(long bytes) {
            if (closed) {
                return;
            }
            if (bytes <= waitAllowance && bytes <= freeBytes()) {
                waitAllowance -= bytes;
                addWaiting(bytes);
                return;
            }
            if (activeBytes.addAndGet(bytes) > activeBytesMax(content + bytes > SMALL_BYTES_MAX)) {
                activeBytes.addAndGet(-bytes);
                throw new MemoryRefusedException(refusal(content + bytes));
            }
            content += bytes;
            contentBytes.addAndGet(bytes);
        }

        /** A request that would not even fit into an idle node must not be retried. */
        private Problem refusal(long needed) {
            long all = budget.getAsLong();
            long most = all - reserveOf(all);
            if (needed + fixedBytes <= most) {
                return overloaded("this node has no memory for the content of this request now")
                        .problem();
            }
            return Problem.of(
                    ProblemType.BODY_TOO_LARGE,
                    "this request needs more than the " + (most >> 20) + " MB of heap that this node has for requests;"
                            + " send or ask for less at a time, or give the node a larger heap");
        }

        @Override
        public synchronized void reserveAtLeast(long bytes) {
            if (bytes > content) {
                reserve(bytes - content);
            }
        }

        @Override
        public synchronized void release(long bytes) {
            long released = Math.min(bytes, content);
            content -= released;
            contentBytes.addAndGet(-released);
            activeBytes.addAndGet(-released);
        }

        @Override
        public synchronized void close() {
            release(content);
            activeBytes.addAndGet(-fixedBytes);
            waitingBytes.addAndGet(-waiting);
            requests.decrementAndGet();
            closed = true;
        }
    }
}
