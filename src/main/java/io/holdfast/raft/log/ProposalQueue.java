package io.holdfast.raft.log;

import io.holdfast.wire.Codec;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The queue of requests that wait for a log entry, and the rule for when the next entry is due (group commit): if none
 * is in flight, at once or after a short {@link BatchLinger}; otherwise only when enough requests are waiting to
 * justify another entry. An entry costs every node about the same whatever its size, so batching pays off.
 *
 * <p>If the majority is far away, waiting for the entry in flight would cost up to a second round trip. Entries then
 * start at a fixed interval instead.
 *
 * <p>A request with a deferral, whose caller has to wait anyway, starts no entry until that time has passed. It
 * shares the entry of the next urgent request, and keeps its order.
 */
final class ProposalQueue {

    static final int REQUESTS_MAX = 8_192;

    /** Extra room for the nodes' own small requests, such as those for leases, when clients have filled the queue. */
    static final int OWN_MAX = 512;

    static final int OWN_BYTES_MAX = 1_024;
    static final int ENTRY_REQUESTS_MAX = 256;
    static final int ENTRY_BYTES_MAX = 256 * 1_024;

    /** Bounds the time to apply an entry whose commands multiply their content. */
    static final int ENTRY_COPIED_BYTES_MAX = 4 << 20;

    /** Bounds the disk space that admitted requests of that kind are yet to use. */
    static final int COPIED_BYTES_MAX = 128 << 20;

    static final int IN_FLIGHT_MAX = 4;
    static final int LONG_LINK_IN_FLIGHT_MAX = 16;
    static final int PIPELINE_REQUESTS_MIN = 128;
    static final int PIPELINE_BYTES_MIN = 32 * 1_024;

    /** If the oldest request has waited for this long, a new one would wait as long, so it is rejected at once. */
    static final long WAIT_NANOS_MAX = 2_000_000_000L;

    /** @param arrivedNanos the arrival time of the entry's first request, if any */
    private record Started(int requests, int urgent, long arrivedNanos, long startedNanos) {}

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition due = lock.newCondition();
    private final ArrayDeque<ProposalBatch.Proposal> waiting = new ArrayDeque<>();
    private final BatchLinger linger;
    private final long bytesMax;
    private volatile long pipelineNanos;
    private long bytes;
    private long copiedBytes;
    private int urgent;
    private boolean lingering;
    private boolean closed;
    /** Entries complete in the order in which they were started. */
    private final ArrayDeque<Started> inFlight = new ArrayDeque<>();

    /** @param isSaturated see {@link BatchLinger} */
    ProposalQueue(long heapBytes, BooleanSupplier isSaturated) {
        this.bytesMax = bytesMax(heapBytes);
        this.linger = new BatchLinger(isSaturated);
    }

    /**
     * The limit for one group; four groups together take an eighth of a small heap. The largest request always fits,
     * or its client would be told to retry forever.
     */
    static long bytesMax(long heapBytes) {
        return Math.clamp(heapBytes / 32, Codec.ENTRY_BYTES_MAX, 32L << 20);
    }

    /** Sets the time after which an entry starts although others are in flight; zero on a local network. */
    void pipeline(Duration interval) {
        if (interval.toNanos() == pipelineNanos) {
            return;
        }
        lock.lock();
        try {
            pipelineNanos = interval.toNanos();
            signalIfDue();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Adds the requests of one caller, all or none; false if too many are waiting, or have waited for too
     * long. They may exceed the limits if there is room for the first.
     */
    boolean offer(List<ProposalBatch.Proposal> proposals) {
        lock.lock();
        try {
            if (!proposals.isEmpty() && !hasRoom(proposals.getFirst())) {
                return false;
            }
            for (var proposal : proposals) {
                waiting.addLast(proposal);
                count(proposal, 1);
            }
            signalIfDue();
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void count(ProposalBatch.Proposal proposal, int sign) {
        urgent += proposal.deferralNanos() == 0 ? sign : 0;
        bytes += (long) sign * proposal.bytes().length;
        copiedBytes += sign * copiedBytes(proposal);
    }

    private static long copiedBytes(ProposalBatch.Proposal proposal) {
        return proposal.request().command().copiedBytes();
    }

    private boolean hasRoom(ProposalBatch.Proposal proposal) {
        int length = proposal.bytes().length;
        boolean isOwn = proposal.request().key() == null && length <= OWN_BYTES_MAX;
        return isOwn
                ? waiting.size() < REQUESTS_MAX + OWN_MAX
                : waiting.size() < REQUESTS_MAX
                        && bytes + length <= bytesMax
                        && copiedBytes + copiedBytes(proposal) <= COPIED_BYTES_MAX
                        && !isBehind(proposal.arrivedNanos());
    }

    /**
     * Waits until an entry is due, and starts it with as many of the waiting requests as fit.
     *
     * @return null once the queue is closed
     */
    @Nullable
    List<ProposalBatch.Proposal> start() {
        lock.lock();
        try {
            do {
                while (!isDue() && !closed) {
                    due.awaitUninterruptibly();
                }
                awaitWhilePositive(this::deferralNanos);
                linger();
            } while (!isDue() && !closed);
            if (closed) {
                return null;
            }
            int urgentBefore = urgent;
            var entry = takeEntry();
            inFlight.addLast(new Started(
                    entry.size(), urgentBefore - urgent, entry.getFirst().arrivedNanos(), System.nanoTime()));
            return entry;
        } finally {
            lock.unlock();
        }
    }

    private long deferralNanos() {
        if (closed || urgent > 0 || isWorthAnEntry()) {
            return 0;
        }
        long now = System.nanoTime();
        return waiting.stream()
                .mapToLong(proposal -> proposal.arrivedNanos() + proposal.deferralNanos() - now)
                .min()
                .orElse(0);
    }

    private void awaitWhilePositive(LongSupplier leftNanos) {
        try {
            for (long left = leftNanos.getAsLong(); left > 0; left = leftNanos.getAsLong()) {
                var unused = due.awaitNanos(left);
            }
        } catch (InterruptedException _) {
            // The interrupt is not restored: Ratis closes the group if the thread that appends is interrupted.
        }
    }

    private void linger() {
        if (lingerNanos() == 0) {
            return;
        }
        int before = urgent;
        lingering = true;
        awaitWhilePositive(this::lingerNanos);
        lingering = false;
        if (urgent <= before) {
            linger.waitedInVain();
        }
    }

    private long lingerNanos() {
        if (closed || isWorthAnEntry()) {
            return 0;
        }
        if (pipelineNanos == 0) {
            return linger.leftNanos(urgent, System.nanoTime());
        }
        return inFlight.isEmpty()
                ? 0
                : Math.max(0, inFlight.getLast().startedNanos() + pipelineNanos - System.nanoTime());
    }

    /** Starts no further entries with requests. */
    void close() {
        lock.lock();
        try {
            closed = true;
            due.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Starts an entry without requests; false if the maximum is in flight. */
    boolean startEmpty() {
        lock.lock();
        try {
            if (inFlight.size() >= IN_FLIGHT_MAX) {
                return false;
            }
            inFlight.addLast(new Started(0, 0, 0, System.nanoTime()));
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Called when an entry that was started is no longer in flight. */
    void ended() {
        lock.lock();
        try {
            var entry = inFlight.pollFirst();
            if (entry != null) {
                linger.entryEnded(entry.urgent() + urgent, entry.startedNanos(), System.nanoTime());
            }
            signalIfDue();
        } finally {
            lock.unlock();
        }
    }

    /** Removes and returns the requests that arrived before this time. */
    List<ProposalBatch.Proposal> takeOlderThan(long nanos) {
        lock.lock();
        try {
            var old = new ArrayList<ProposalBatch.Proposal>();
            while (!waiting.isEmpty() && waiting.getFirst().arrivedNanos() - nanos < 0) {
                old.add(take());
            }
            return old;
        } finally {
            lock.unlock();
        }
    }

    /** Removes a request; false if it is no longer waiting, because it was taken for an entry or timed out. */
    boolean remove(ProposalBatch.Proposal proposal) {
        lock.lock();
        try {
            if (!waiting.remove(proposal)) {
                return false;
            }
            count(proposal, -1);
            return true;
        } finally {
            lock.unlock();
        }
    }

    int size() {
        lock.lock();
        try {
            return waiting.size();
        } finally {
            lock.unlock();
        }
    }

    private boolean isBehind(long nowNanos) {
        for (var entry : inFlight) {
            if (entry.requests() > 0) {
                return nowNanos - entry.arrivedNanos() > WAIT_NANOS_MAX;
            }
        }
        return !waiting.isEmpty() && nowNanos - waiting.getFirst().arrivedNanos() > WAIT_NANOS_MAX;
    }

    private boolean isDue() {
        if (waiting.isEmpty()) {
            return false;
        }
        // An oversized request keeps the lower limit, which bounds the memory of the entries in flight.
        if (pipelineNanos > 0 && waiting.getFirst().bytes().length <= ENTRY_BYTES_MAX) {
            return inFlight.size() < LONG_LINK_IN_FLIGHT_MAX;
        }
        return inFlight.isEmpty() || (inFlight.size() < IN_FLIGHT_MAX && isWorthAnEntry());
    }

    private boolean isWorthAnEntry() {
        return waiting.size() >= PIPELINE_REQUESTS_MIN || bytes >= PIPELINE_BYTES_MIN;
    }

    private void signalIfDue() {
        if (isDue() && (!lingering || lingerNanos() == 0)) {
            due.signal();
        }
    }

    private List<ProposalBatch.Proposal> takeEntry() {
        var entry = new ArrayList<ProposalBatch.Proposal>(Math.min(waiting.size(), ENTRY_REQUESTS_MAX));
        long size = 0;
        long copied = 0;
        while (!waiting.isEmpty() && entry.size() < ENTRY_REQUESTS_MAX) {
            size += waiting.getFirst().bytes().length;
            copied += copiedBytes(waiting.getFirst());
            if ((size > ENTRY_BYTES_MAX || copied > ENTRY_COPIED_BYTES_MAX) && !entry.isEmpty()) {
                break;
            }
            entry.add(take());
        }
        return entry;
    }

    private ProposalBatch.Proposal take() {
        var first = waiting.removeFirst();
        count(first, -1);
        return first;
    }
}
