package io.holdfast.web.routing;

import static io.holdfast.web.InMemoryCoordinationGroup.N1;
import static io.holdfast.web.InMemoryCoordinationGroup.N2;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.InMemoryCoordinationGroup;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;

class LeaderWatchTest {

    private static final Duration LONG = Duration.ofSeconds(20);
    private static final Duration SHORT = Duration.ofMillis(60);

    private final InMemoryCoordinationGroup consensus = new InMemoryCoordinationGroup();
    private final LeaderWatch watch = new LeaderWatch(consensus);

    @Test
    void knownLeaderIsReturnedImmediately() {
        assertThat(watch.await(LONG)).isEqualTo(LeaderLocation.HERE);

        consensus.follow(N2);

        assertThat(watch.await(LONG)).isEqualTo(new LeaderLocation.There(N2));
    }

    @Test
    void leaderThatIsNotReadyIsIgnored() {
        consensus.follow(N1);

        assertThat(watch.now()).isEqualTo(LeaderLocation.UNKNOWN);
    }

    @Test
    void watchWaitsUntilALeaderIsElected() throws Exception {
        consensus.follow(null);
        var found = inBackground(() -> watch.await(LONG));
        assertNotDone(found);

        consensus.follow(N2);

        assertThat(found.get(10, TimeUnit.SECONDS)).isEqualTo(new LeaderLocation.There(N2));
    }

    @Test
    void waitForALeaderTimesOut() {
        consensus.follow(null);

        assertThat(watch.await(SHORT)).isEqualTo(LeaderLocation.UNKNOWN);
        assertThat(watch.await(Duration.ZERO)).isEqualTo(LeaderLocation.UNKNOWN);
    }

    @Test
    void watchWaitsForADifferentLeader() throws Exception {
        consensus.follow(N2);
        var found = inBackground(() -> watch.awaitOther(N2, LONG));
        assertNotDone(found);

        consensus.lead();

        assertThat(found.get(10, TimeUnit.SECONDS)).isEqualTo(LeaderLocation.HERE);
    }

    @Test
    void sameLeaderIsReturnedIfNoOtherIsElected() {
        consensus.follow(N2);

        assertThat(watch.awaitOther(N2, SHORT)).isEqualTo(new LeaderLocation.There(N2));
    }

    @Test
    void taskBoundToALeaderIsCancelledOnALeaderChange() throws Exception {
        consensus.follow(N2);
        var work = new CompletableFuture<String>();
        watch.cancelUnlessLeads(N2, work);
        assertNotDone(work);

        consensus.lead();

        Assertions.assertThatThrownBy(() -> work.get(10, TimeUnit.SECONDS)).isInstanceOf(CancellationException.class);
    }

    @Test
    void tasksContinueWhileNoOtherNodeLeads() throws Exception {
        consensus.follow(N2);
        var work = new CompletableFuture<String>();
        watch.cancelUnlessLeads(N2, work);

        consensus.follow(null);

        assertNotDone(work);
        work.complete("done");
    }

    private static <T> CompletableFuture<T> inBackground(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, Thread::startVirtualThread);
    }

    private static void assertNotDone(CompletableFuture<?> future) throws InterruptedException, ExecutionException {
        try {
            future.get(SHORT.toMillis(), TimeUnit.MILLISECONDS);
            Assertions.fail("done too early: " + future);
        } catch (TimeoutException _) {
            // expected
        }
    }
}
