package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.ClusterView;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.MembershipState;
import io.holdfast.cluster.NodeStatus;
import io.holdfast.cluster.PeerState;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AuthenticationComparisonTest {

    /** Its name may no longer resolve, and its address may belong to another program. */
    @Test
    void removedNodeIsNotContacted() {
        var nodes = List.of(node("n1", MembershipState.VOTER), node("n2", MembershipState.REMOVED));
        var group = mock(CoordinationGroup.class);
        when(group.view()).thenReturn(new ClusterView("n1", "cluster", List.of(), nodes));
        var contacted = new ArrayList<ClusterNode>();

        new AuthenticationComparison(group, asked -> {
                    contacted.addAll(asked);
                    return Map.of();
                })
                .compare();

        assertThat(contacted).extracting(ClusterNode::node).containsExactly("n1");
    }

    private static NodeStatus node(String name, MembershipState standing) {
        var url = URI.create("http://" + name);
        return new NodeStatus(
                new ClusterNode(name, name, name + ":7080", url, url), standing, PeerState.UNKNOWN, -1, -1);
    }
}
