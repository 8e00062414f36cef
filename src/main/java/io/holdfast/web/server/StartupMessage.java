package io.holdfast.web.server;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.web.AccessProperties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.stereotype.Component;

/** Logs one line when this node is ready, with its address. */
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
        LOG.info(
                "serving node={} address={} port={} millis={} authentication={} tls={}",
                coordinationGroup.node(),
                environment.getProperty("server.address", "*"),
                environment.getProperty("local.server.port"),
                event.getTimeTaken() == null ? -1 : event.getTimeTaken().toMillis(),
                event.getApplicationContext().getBean(AccessProperties.class).isRequired() ? "required" : "off",
                environment.getProperty(
                                "server.ssl.enabled", Boolean.class, environment.containsProperty("server.ssl.bundle"))
                        ? "on"
                        : "off");
    }
}
