package io.holdfast.nodes.web;

import static io.holdfast.nodes.NodePrimitive.NODES;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.PeerState;
import io.holdfast.nodes.NodePrimitive;
import io.holdfast.web.RequestInput;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration(proxyBeanMethods = false)
class NodeWebConfiguration {

    @Bean
    NodePrimitive nodePrimitive() {
        return NODES;
    }

    @Bean
    MeterBinder nodeMeters(CoordinationGroup coordinationGroup) {
        return meters -> {
            for (var state : PeerState.values()) {
                Gauge.builder("holdfast.nodes", coordinationGroup, all -> count(all, state))
                        .tag("state", RequestInput.word(state))
                        .description("Nodes of the cluster, by the state that this node's failure detector reports")
                        .register(meters);
            }
        };
    }

    /** A removed node stays in the registry, but must not be reported as failed forever. */
    private static double count(CoordinationGroup coordinationGroup, PeerState state) {
        return coordinationGroup.view().currentNodes().stream()
                .filter(node -> node.state() == state)
                .count();
    }
}
