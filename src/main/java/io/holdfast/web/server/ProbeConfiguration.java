package io.holdfast.web.server;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.NodeRuntime;
import io.holdfast.web.routing.EdgeProperties;
import io.holdfast.web.routing.Forwarder;
import io.holdfast.web.routing.ForwardingProbe;
import io.holdfast.web.routing.ProbeValve;
import java.util.Objects;
import org.springframework.boot.tomcat.TomcatContextCustomizer;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Lets the nodes probe each other. See docs/internals/reachability.md. */
@Configuration(proxyBeanMethods = false)
class ProbeConfiguration {

    @Bean
    ForwardingProbe forwardingProbe(
            EdgeProperties properties, Forwarder.Identity identity, ServerProperties server, NodeRuntime runtime) {
        return new ForwardingProbe(
                properties,
                identity,
                Objects.requireNonNullElse(server.getServlet().getContextPath(), ""),
                runtime.sockets());
    }

    @Bean
    TomcatContextCustomizer probeResponses(CoordinationGroup group, Forwarder.Identity identity) {
        return context -> context.getPipeline().addValve(new ProbeValve(group.node(), identity.signature()));
    }
}
