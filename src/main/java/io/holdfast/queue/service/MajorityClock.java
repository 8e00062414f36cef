package io.holdfast.queue.service;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.NodeMessenger;
import io.holdfast.cluster.WallClock;
import io.holdfast.core.Payload;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The latest instant that the wall clocks of a majority of the voters have passed. A minority cannot advance it. */
final class MajorityClock implements WallClock {

    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final long VALID_MILLIS = 1_000;

    /** If a majority of the clocks are this close, the remaining responses are not awaited. */
    private static final long AGREEMENT_MILLIS = 100;

    private final Supplier<List<String>> voters;
    private final NodeMessenger messenger;
    private final ReentrantLock lock = new ReentrantLock();

    /** The difference from the monotonic clock. It is null if the last survey has failed. */
    private @Nullable Long offset;

    private long validUntil = Long.MIN_VALUE;

    MajorityClock(Supplier<List<String>> voters, NodeMessenger messenger, InstantSource own) {
        this.voters = voters;
        this.messenger = messenger;
        messenger.receive(_ -> new Payload(
                ByteBuffer.allocate(Long.BYTES).putLong(own.millis()).array()));
    }

    @Override
    public long millis() {
        lock.lock();
        try {
            if (monotonicMillis() >= validUntil) {
                offset = survey();
                validUntil = monotonicMillis() + (offset == null ? VALID_MILLIS / 10 : VALID_MILLIS);
            }
            if (offset == null) {
                throw new NoLeaderException("schedules need the time from a majority of the voters");
            }
            return monotonicMillis() + offset;
        } finally {
            lock.unlock();
        }
    }

    private @Nullable Long survey() {
        var nodes = voters.get();
        int majority = nodes.size() / 2 + 1;
        var pending = new ArrayList<>(nodes.stream().map(this::offsetOf).toList());
        var offsets = new ArrayList<Long>();
        while (!pending.isEmpty() && !agree(offsets, majority)) {
            CompletableFuture.anyOf(pending.toArray(CompletableFuture<?>[]::new))
                    .join();
            var done = pending.stream().filter(CompletableFuture::isDone).toList();
            done.forEach(response -> response.join().ifPresent(offsets::add));
            pending.removeAll(done);
            offsets.sort(Comparator.reverseOrder());
        }
        return offsets.size() < majority ? null : offsets.get(majority - 1);
    }

    private static boolean agree(List<Long> descending, int majority) {
        return descending.size() >= majority
                && descending.getFirst() - descending.get(majority - 1) <= AGREEMENT_MILLIS;
    }

    /** The transit time of the response makes the result too low, and never too high. */
    private CompletableFuture<OptionalLong> offsetOf(String node) {
        return messenger
                .ask(node, Payload.NONE, messenger.timeoutFor(node, TIMEOUT))
                .thenApply(time -> OptionalLong.of(ByteBuffer.wrap(time.bytes()).getLong() - monotonicMillis() - 1))
                .exceptionally(_ -> OptionalLong.empty());
    }

    private static long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
