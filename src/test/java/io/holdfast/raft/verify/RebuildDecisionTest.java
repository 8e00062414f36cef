package io.holdfast.raft.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.holdfast.cluster.ReplicaVerdict;
import io.holdfast.cluster.ReplicaVerification.NodeReport;
import io.holdfast.cluster.ReplicaVerification.ReplicaReport;
import io.holdfast.disk.Quarantine;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RebuildDecisionTest {

    private static final String GROUP = "data-0";

    private Instant now = Instant.parse("2026-03-02T11:59:59Z");

    @Test
    void replicaMayBeRebuiltAgainAfterADay(@TempDir Path directory) throws IOException {
        var earlier = Files.createDirectories(directory.resolve("quarantine/20260301T120000Z-diverged"));
        Files.createFile(earlier.resolve(Quarantine.VERDICT + GROUP));
        var members = Stream.of("n1", "n2", "n3")
                .map(node -> RaftPeer.newBuilder().setId(node).build());
        var group = mock(LocalGroup.class, RETURNS_DEEP_STUBS);
        when(group.name()).thenReturn(GROUP);
        when(group.division().getRaftConf().getCurrentPeers()).thenReturn(members.toList());
        var containment = mock(Containment.class);
        when(containment.isAnnounced(group)).thenReturn(true);
        var peers = mock(PeerClients.class);
        when(peers.addressOf(any()))
                .then(call -> call.<RaftPeer>getArgument(0).getId().toString());
        when(peers.ask(any(), any(), anyLong()))
                .then(call -> CompletableFuture.completedFuture(
                        new PeerResponse.Verdicts(report(call.getArgument(0), ReplicaVerdict.MATCHING))));
        var own = report("n1", ReplicaVerdict.DIVERGED);
        var decision = new RebuildDecision(true, new Quarantine(directory), () -> now, containment, peers, () -> own);
        assertThat(decision.approvesReplica(group)).isFalse();

        now = now.plusSeconds(1);

        assertThat(decision.approvesReplica(group)).isTrue();
    }

    private static NodeReport report(String node, ReplicaVerdict verdict) {
        return new NodeReport(node, List.of(new ReplicaReport(GROUP, verdict, 0, null)), List.of());
    }
}
