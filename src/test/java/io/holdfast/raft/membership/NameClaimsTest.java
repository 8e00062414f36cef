package io.holdfast.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.config.NodeProperties;
import io.holdfast.raft.peer.GreetingMessage;
import io.holdfast.raft.peer.PeerDirectory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class NameClaimsTest {

    private final PeerDirectory directory = PeerDirectory.of(
            new NodeProperties("n1", null, "127.0.0.1", 0),
            new ClusterProperties("test", List.of("n1/host1:7080/http://host1", "n2/host2:7080/http://host2")),
            80);
    private final NameClaims claims = new NameClaims(directory, mock(ClusterConflicts.class), () -> true);

    /** The first process resumes from a pause after one probe has timed out, and answers the next. */
    @Test
    void overlappingProbesRejectOnlyOneOfTwoProcesses() {
        var first = greeting("host2:7080");
        var second = greeting("host3:7080");
        var earlierProbe = new CompletableFuture<GreetingMessage>();
        var laterProbe = new CompletableFuture<GreetingMessage>();
        var earlierVerdict = claims.judge(second, _ -> earlierProbe);
        var laterVerdict = claims.judge(second, _ -> laterProbe);

        earlierProbe.complete(null);
        laterProbe.complete(first);

        assertThat(earlierVerdict.join()).isNull();
        assertThat(laterVerdict.join()).isNull();
        assertThat(claims.judge(first, _ -> CompletableFuture.completedFuture(second))
                        .join())
                .isNotNull();
    }

    private static GreetingMessage greeting(String address) {
        return new GreetingMessage(
                "test",
                "id",
                "",
                "n2",
                address,
                List.of(),
                List.of(),
                "process at " + address,
                false,
                List.of(),
                null,
                0);
    }
}
