package io.holdfast.cache.coherence;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQueryResult.Kind;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.protocol.CacheAgent;
import io.holdfast.cache.protocol.CopyGrant;
import io.holdfast.cache.protocol.InvalidationScope;
import io.holdfast.cache.protocol.MessageToNode;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.core.Request;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests races between writers by pausing one thread at a point where another could overtake it. */
@Timeout(30)
class LocalWritesTest {

    private static final CacheKey A = new CacheKey(new CacheName("things"), "a");
    private static final long TERM = 3;
    private static final long LEASE = 7;
    private static final Request WRITE = new Request(null, 0, null, new CacheCommand.Drop(A.cache(), 1));

    /** Pauses the writer after it has stored its result, which it does on its second acquisition of the lock. */
    private static final class Turnstile extends ReentrantLock {
        private static final long serialVersionUID = 1L;
        private static final int KEPT = 2;

        private final transient CountDownLatch kept = new CountDownLatch(1);
        private final transient CountDownLatch goOn = new CountDownLatch(1);
        private transient volatile Thread writer = Thread.currentThread();
        private transient int turns;

        @Override
        public void unlock() {
            super.unlock();
            if (Thread.currentThread().equals(writer) && ++turns == KEPT) {
                kept.countDown();
                try {
                    goOn.await();
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            }
        }
    }

    private final Turnstile lock = new Turnstile();
    private final SuspendAwareClock clock = SuspendAwareClock.of(InstantSource.system());
    private final NearCache near = new NearCache(1 << 20, Runnable::run, (_, _) -> {});
    private final CacheAgent<CachedValue> agent = new CacheAgent<>(near, 0);
    private final LocalWrites changes = new LocalWrites(
            null, agent, clock, new WritingHome(), NoClients.create().copies(), lock);

    /** Commits every change as version 1, and allows the node to cache the value. */
    private static final class WritingHome implements HomeClient {

        @Override
        public CoherenceMessage.ReadReply ask(CacheKey key, long incarnation, long deadlineNanos) {
            throw new UnsupportedOperationException();
        }

        @Override
        public HomeClient.Changed change(Request request, long incarnation, List<InvalidationScope.Dropped> dropped) {
            var entryLookup = EntryLookups.of(Kind.PRESENT, 1);
            return new HomeClient.Changed(
                    new DataGroupReply(new CacheResult.Cleaned(0), 1, false, null),
                    new CoherenceMessage.ReadReply(new CopyGrant(TERM, 1, LEASE, true), entryLookup, Long.MAX_VALUE));
        }
    }

    @Test
    void invalidatedWriteIsNotServedToALaterRead() throws InterruptedException {
        var writer = writeUntilItIsKept();

        lock.lock();
        try {
            agent.invalidate(new MessageToNode.Invalidate(A, TERM, 1), clock.millis());
        } finally {
            lock.unlock();
        }

        assertNothingIsShown(writer);
    }

    @Test
    void copyUnderAReleasedLeaseIsNotServedToALaterRead() throws InterruptedException {
        var writer = writeUntilItIsKept();

        lock.lock();
        try {
            agent.stopped();
        } finally {
            lock.unlock();
        }

        assertNothingIsShown(writer);
    }

    private Thread writeUntilItIsKept() throws InterruptedException {
        agent.opened(LEASE, clock.millis() + 60_000);
        var writer = Thread.ofPlatform().unstarted(() -> changes.change(A, WRITE));
        lock.writer = writer;
        writer.start();
        assertThat(lock.kept.await(10, TimeUnit.SECONDS)).isTrue();
        assertThat(near.get(A)).as("the copy that was kept").isNotNull();
        return writer;
    }

    private void assertNothingIsShown(Thread writer) throws InterruptedException {
        var release = Thread.ofPlatform().start(() -> {
            try {
                Thread.sleep(10);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            lock.goOn.countDown();
        });
        var seen = changes.await(A, System.nanoTime() + Duration.ofSeconds(5).toNanos());
        release.join();
        writer.join();

        assertThat(seen).isNull();
    }
}
