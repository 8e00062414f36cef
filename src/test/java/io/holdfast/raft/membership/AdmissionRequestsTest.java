package io.holdfast.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.config.NodeProperties;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerResponse.Declined;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AdmissionRequestsTest {

    private final PeerDirectory directory = PeerDirectory.of(
            new NodeProperties("n5", null, "127.0.0.1", 0),
            new ClusterProperties(
                    "test",
                    IntStream.rangeClosed(1, 5)
                            .mapToObj(number -> "n%1$d/host%1$d:7080/http://host%1$d".formatted(number))
                            .toList()),
            80);
    private final PeerClients peers = mock(PeerClients.class);
    private final AdmissionRequests requests = new AdmissionRequests(
            directory, peers, new NodeRegistry(directory, () -> null, true, 3), mock(FailureDetector.class));

    AdmissionRequestsTest() {
        decline("host1:7080", AdmissionRequests.NO_REPLICA + "data-0");
        decline("host2:7080", AdmissionRequests.NOT_LEADER);
        when(peers.ask(eq("host3:7080"), any(), anyLong()))
                .thenReturn(CompletableFuture.failedFuture(new ConnectException("Connection refused")));
    }

    @Test
    void onlyTheLeadersReasonIsReported() {
        decline("host4:7080", "n5 is being removed");

        assertThat(ask()).isEqualTo(new Declined("host4:7080: n5 is being removed"));
    }

    @Test
    void withoutALeaderTheUnreachableNodesAreReported() {
        decline("host4:7080", AdmissionRequests.NOT_LEADER);

        assertThat(ask()).isEqualTo(new Declined("no node responds as the leader; host3:7080: Connection refused"));
    }

    private PeerResponse ask() {
        return requests.askLeader(new PeerRequest.Features(), Duration.ofSeconds(1));
    }

    private void decline(String address, String reason) {
        when(peers.ask(eq(address), any(), anyLong()))
                .thenReturn(CompletableFuture.completedFuture(new Declined(reason)));
    }
}
