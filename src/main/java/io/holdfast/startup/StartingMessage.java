package io.holdfast.startup;

import io.holdfast.cluster.NodeDirectory;
import io.holdfast.core.FeatureBound;
import io.holdfast.runtime.BuildCommit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.context.ApplicationListener;

/**
 * Logs a first line as soon as logging is configured, because the start takes several seconds. Also warns about an
 * outdated JDK.
 */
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
        if (isOutdated(Runtime.version())) {
            LOG.warn(
                    "Java {} can delay timeouts and leave virtual threads parked; use 25.0.4 or later",
                    Runtime.version());
        }
    }

    /** Update 3 fixes JDK-8370887 and JDK-8369227. */
    static boolean isOutdated(Runtime.Version java) {
        return java.feature() == 25 && java.update() < 3;
    }
}
