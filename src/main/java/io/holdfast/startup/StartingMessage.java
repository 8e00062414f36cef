package io.holdfast.startup;

import io.holdfast.cluster.BuildCommit;
import io.holdfast.cluster.NodeDirectory;
import io.holdfast.core.FeatureBound;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.context.ApplicationListener;

/** Logs a first line as soon as logging is configured, because the start takes several seconds. */
final class StartingMessage implements ApplicationListener<ApplicationContextInitializedEvent> {

    private static final Logger LOG = LoggerFactory.getLogger(StartingMessage.class);

    @Override
    public void onApplicationEvent(ApplicationContextInitializedEvent event) {
        LOG.info(
                "starting version={} java={} pid={} commit={} featureLevel={} data={}",
                JarCommands.version(),
                Runtime.version(),
                ProcessHandle.current().pid(),
                BuildCommit.current().orElse("unknown"),
                FeatureBound.CURRENT,
                NodeDirectory.of(event.getApplicationContext().getEnvironment()).toAbsolutePath());
    }
}
