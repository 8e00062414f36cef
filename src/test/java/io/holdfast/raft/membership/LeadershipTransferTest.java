package io.holdfast.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.config.NodeProperties;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.membership.LeadershipTransfer.Outcome;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.plan.TransferReason;
import io.holdfast.testing.ThreadLimit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class LeadershipTransferTest {

    private static final List<String> MEMBERS =
            List.of("n1/127.0.0.1:1/http://n1", "n2/127.0.0.1:2/http://n2", "n3/127.0.0.1:3/http://n3");

    private final LocalGroup group = mock(LocalGroup.class);
    private final PeerClients peers = mock(PeerClients.class);
    private final AtomicBoolean lacksThreads = new AtomicBoolean();
    private final LeadershipTransfer transfer = new LeadershipTransfer(
            PeerDirectory.of(
                    new NodeProperties("n1", null, "127.0.0.1", 0), new ClusterProperties("test", MEMBERS), 80),
            peers,
            _ -> List.of("n2", "n3"),
            lacksThreads::get);

    LeadershipTransferTest() {
        when(group.name()).thenReturn("data-0");
    }

    @Test
    void callerCannotChooseAnIneligibleSuccessor() {
        assertOutcome(transfer.start(group, TransferReason.FAILED_SERVICE, "n4"::equals), Outcome.NO_SUCCESSOR);

        verify(group, never()).handOver(any(), anyLong());
    }

    @Test
    void optionalTransferSkipsAMemberThatDeclines() {
        when(peers.ask(eq("127.0.0.1:2"), any(), anyLong()))
                .thenReturn(CompletableFuture.completedFuture(new PeerResponse.Declined("stopping")));
        when(peers.ask(eq("127.0.0.1:3"), any(), anyLong()))
                .thenReturn(CompletableFuture.completedFuture(new PeerResponse.ReadyToLead()));

        assertOutcome(transfer.start(group, TransferReason.BALANCE, "n2"::equals), Outcome.DECLINED);
        assertOutcome(transfer.start(group, TransferReason.BALANCE), Outcome.TRANSFERRED);

        verify(group).handOver(eq("n3"), anyLong());
    }

    @Test
    void noTransferStartsAtTheLimitOfThreads() {
        lacksThreads.set(true);
        try (var _ = new ThreadLimit()) {
            assertOutcome(transfer.start(group, TransferReason.BLOCKED_LINK), Outcome.DECLINED);
        }

        verify(group, never()).handOver(any(), anyLong());
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 0"})
    void timeoutIsLoggedAsAFailureOnlyIfThisNodeStillLeads(boolean leads, int warnings) {
        when(group.name()).thenReturn("unconfirmed");
        when(group.leads()).thenReturn(leads);
        doThrow(new IllegalStateException("timed out")).when(group).handOver(any(), anyLong());
        var logger = (Logger) LoggerFactory.getLogger(LeadershipTransfer.class);
        var log = new ListAppender<ILoggingEvent>();
        log.start();
        logger.addAppender(log);
        try {
            assertOutcome(transfer.start(group, TransferReason.FAILED_SERVICE), Outcome.FAILED);
        } finally {
            logger.detachAppender(log);
        }

        assertThat(List.copyOf(log.list))
                .filteredOn(event -> event.getFormattedMessage().contains("unconfirmed could not be handed over"))
                .hasSize(warnings);
    }

    @Test
    void groupHasOneTransferAtATime() {
        var election = new CompletableFuture<Void>();
        doAnswer(_ -> election.join()).when(group).handOver(eq("n2"), anyLong());

        var first = transfer.start(group, TransferReason.REMOVAL);
        var second = transfer.start(group, TransferReason.SHUTDOWN, "n3"::equals);
        assertThat(second).isNotDone();
        election.completeExceptionally(new IllegalStateException("timed out"));

        assertOutcome(first, Outcome.FAILED);
        assertOutcome(second, Outcome.BUSY);
        assertOutcome(transfer.start(group, TransferReason.SHUTDOWN, "n3"::equals), Outcome.TRANSFERRED);
    }

    @Test
    void transferCompletesEvenIfNoVirtualThreadCanRun() throws InterruptedException {
        int carriers = Runtime.getRuntime().availableProcessors();
        var held = new CountDownLatch(carriers);
        var diskHangs = new AtomicBoolean(true);
        try {
            for (int i = 0; i < carriers; i++) {
                Thread.startVirtualThread(() -> {
                    held.countDown();
                    // Pins its carrier thread, as a file write does.
                    while (diskHangs.get()) {
                        Thread.onSpinWait();
                    }
                });
            }
            assertThat(held.await(30, TimeUnit.SECONDS)).isTrue();

            assertOutcome(transfer.start(group, TransferReason.FAILED_SERVICE), Outcome.TRANSFERRED);
        } finally {
            diskHangs.set(false);
        }
    }

    private static void assertOutcome(CompletableFuture<Outcome> actual, Outcome expected) {
        assertThat(actual).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(expected);
    }
}
