package io.holdfast.startup;

import io.holdfast.cluster.BuildCommit;
import io.holdfast.cluster.NodeDirectory;
import io.holdfast.core.FeatureBound;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.context.ApplicationListener;

/**
 * Logs a first line as soon as logging is configured, because the start takes several seconds. Also warns if the jar has
 * not been extracted.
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
        if (runsFromNestedJar()) {
            LOG.warn("the jar is not extracted, so loading classes can block all requests under load; run"
                    + " \"java -Djarmode=tools -jar holdfast.jar extract --destination server\" once, and start"
                    + " the jar in that directory");
        }
    }

    /**
     * Spring Boot's loader reads all nested jars under one monitor. Virtual threads that wait for it while they load a
     * class keep their carriers, so the thread that is next to take the monitor may find no carrier to run on.
     */
    private static boolean runsFromNestedJar() {
        var source = StartingMessage.class.getProtectionDomain().getCodeSource();
        return source != null && source.getLocation().toString().startsWith("jar:nested:");
    }
}
