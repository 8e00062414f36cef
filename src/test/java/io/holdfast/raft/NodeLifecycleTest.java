package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.raft.group.MemoryLimit;
import io.holdfast.raft.membership.ClusterMembership;
import io.holdfast.raft.ratis.RatisServer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NodeLifecycleTest {

    private final RaftNode node = mock(RaftNode.class);
    private final ClusterMembership membership = mock(ClusterMembership.class);
    private final Heartbeats heartbeats = mock(Heartbeats.class);

    @BeforeEach
    void assemble() {
        when(node.scheduler()).thenReturn(new PeriodicScheduler());
        when(node.clusterMembership()).thenReturn(membership);
        when(node.heartbeats()).thenReturn(heartbeats);
    }

    @Test
    void checkThatHangsDoesNotDelayHeartbeats() {
        var server = mock(RatisServer.class);
        when(node.ratisServer()).thenReturn(server);
        doAnswer(_ -> new CompletableFuture<>().get()).when(membership).tick();
        when(node.verifier()).thenAnswer(_ -> new CompletableFuture<>().get());
        when(node.health()).thenThrow(new NoLeaderException("unreadable"));
        var lifecycle = new NodeLifecycle(node, _ -> {});

        lifecycle.start();
        try {
            verify(heartbeats, timeout(30_000).atLeast(2)).tick(anyLong());
        } finally {
            lifecycle.stop();
        }
    }

    @Test
    void failingChecksDoNotPreventLaterOnes() {
        var server = mock(RatisServer.class);
        var memory = mock(MemoryLimit.class);
        when(node.ratisServer()).thenReturn(server);
        when(node.health()).thenThrow(new IllegalStateException("the log is closed"));
        when(node.memory()).thenReturn(memory);
        doThrow(new NoLeaderException("unreadable")).when(membership).tick();
        when(node.sharedStorage()).thenThrow(new NoLeaderException("unreadable"));
        when(node.verifier()).thenThrow(new IllegalStateException("the log is closed"));
        var lifecycle = new NodeLifecycle(node, _ -> {});

        lifecycle.start();
        try {
            verify(memory, timeout(30_000).atLeastOnce()).tick();
        } finally {
            lifecycle.stop();
        }
    }

    /** Ratis closes a log after a failed write, and the checks that read it then fail. */
    @Test
    void nodeExitsAlthoughItsOtherChecksFail() {
        doThrow(new IllegalStateException("the log is closed")).when(membership).tick();
        when(node.refusal()).thenReturn("this node must stop");
        var exit = new CompletableFuture<Integer>();
        var lifecycle = new NodeLifecycle(node, exit::complete);

        lifecycle.start();
        try {
            assertThat(exit).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(ConfigurationRefusedException.EXIT_CODE);
        } finally {
            lifecycle.stop();
        }
    }
}
