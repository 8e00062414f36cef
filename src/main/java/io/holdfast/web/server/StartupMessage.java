package io.holdfast.web.server;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.NodeStatus;
import io.holdfast.web.AccessProperties;
import io.holdfast.web.Api;
import io.holdfast.web.ApiPages;
import io.holdfast.web.PathPrefix;
import jakarta.servlet.ServletContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;
import org.springframework.util.StringUtils;

/** Logs this node's URLs when it is ready, and whether authentication and TLS are on. */
@Component
final class StartupMessage implements ApplicationListener<ApplicationReadyEvent> {

    private static final Logger LOG = LoggerFactory.getLogger(StartupMessage.class);

    private final CoordinationGroup coordinationGroup;

    StartupMessage(CoordinationGroup coordinationGroup) {
        this.coordinationGroup = coordinationGroup;
    }

    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        var environment = event.getApplicationContext().getEnvironment();
        var server = event.getApplicationContext().getBean(ServerProperties.class);
        boolean tls = Ssl.isEnabled(server.getSsl());
        var port = environment.getProperty("local.server.port");
        LOG.info(
                "serving node={} address={} port={} millis={} authentication={} tls={}",
                coordinationGroup.node(),
                environment.getProperty("server.address", "*"),
                port,
                event.getTimeTaken() == null ? -1 : event.getTimeTaken().toMillis(),
                event.getApplicationContext().getBean(AccessProperties.class).isRequired() ? "required" : "off",
                tls ? "on" : "off");
        var bound = URI.create((tls ? "https://" : "http://") + host(server.getAddress()) + ':' + port);
        var base = PathPrefix.baseUrl(
                isListed(environment) ? clientUrl().orElse(bound) : bound,
                event.getApplicationContext().getBean(ServletContext.class).getContextPath());
        var url = StringUtils.trimTrailingCharacter(base.toString(), '/');
        var pages = event.getApplicationContext().getBean(ApiPages.class);
        var docs = pages.hasSwaggerUi() ? url + pages.swaggerUi() : "off";
        LOG.info("api={}{} console={}/console/ docs={}", url, Api.V1, url, docs);
    }

    private static boolean isListed(Environment environment) {
        return !Binder.get(environment)
                .bind("holdfast.cluster.members", Bindable.listOf(String.class))
                .orElse(List.of())
                .isEmpty();
    }

    /** The URL in the member list, which differs from the bound address if a container's port is published. */
    private Optional<URI> clientUrl() {
        return coordinationGroup.view().nodes().stream()
                .map(NodeStatus::member)
                .filter(member -> member.node().equals(coordinationGroup.node()))
                .map(ClusterNode::client)
                .findFirst();
    }

    private static String host(@Nullable InetAddress address) {
        if (address == null || address.isAnyLocalAddress()) {
            return "localhost";
        }
        var host = new InetSocketAddress(address, 0).getHostString();
        return host.contains(":") ? '[' + host + ']' : host;
    }
}
