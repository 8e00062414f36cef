package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.holdfast.raft.config.ConfigurationRefusedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class NodeLifecycleTest {

    /** Ratis closes a log after a failed write, and the checks that read it then fail. */
    @Test
    void nodeExitsAlthoughItsOtherChecksFail() {
        var node = mock(RaftNode.class);
        when(node.clusterMembership()).thenThrow(new IllegalStateException("the log is closed"));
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
