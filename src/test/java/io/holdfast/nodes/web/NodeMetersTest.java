package io.holdfast.nodes.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.ClusterView;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.MembershipState;
import io.holdfast.cluster.NodeStatus;
import io.holdfast.cluster.PeerState;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeMetersTest {

    @Test
    void removedNodeIsNotCountedAsFailed() {
        var nodes = List.of(failed("n2", MembershipState.VOTER), failed("n3", MembershipState.REMOVED));
        var group = mock(CoordinationGroup.class);
        when(group.view()).thenReturn(new ClusterView("n1", "cluster", List.of(), nodes));
        var meters = new SimpleMeterRegistry();

        new NodeWebConfiguration().nodeMeters(group).bindTo(meters);

        assertThat(meters.get("holdfast.nodes").tag("state", "failed").gauge().value())
                .isEqualTo(1);
    }

    private static NodeStatus failed(String name, MembershipState standing) {
        var node = new ClusterNode(name, name, "127.0.0.1:7083", URI.create("http://127.0.0.1:8083"));
        return new NodeStatus(node, standing, PeerState.FAILED, -1, -1);
    }
}
