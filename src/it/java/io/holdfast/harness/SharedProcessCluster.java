package io.holdfast.harness;

import io.holdfast.fixture.Lane;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Manages the cluster of {@link OnSharedCluster}. After a test failure its files are kept for analysis, and the next
 * class gets a new cluster.
 */
public final class SharedProcessCluster
        implements ParameterResolver, BeforeEachCallback, AfterEachCallback, AfterAllCallback {

    private static @Nullable ProcessCluster cluster;
    private static boolean failed;

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == ProcessCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return whole(context);
    }

    /** Also heals the cluster between the tests of a class that obtained it only once. */
    @Override
    public void beforeEach(ExtensionContext context) {
        var unused = whole(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        failed |= context.getExecutionException().isPresent();
        if (cluster != null) {
            cluster.assertNoAlarm();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (failed || context.getExecutionException().isPresent()) {
            failed = true;
            close();
        }
    }

    /** Two clusters must never compete for CPU. */
    public static synchronized void close() {
        if (cluster != null) {
            if (failed) {
                cluster.keepArtifacts();
            }
            cluster.close();
            cluster = null;
            failed = false;
        }
    }

    private static synchronized ProcessCluster whole(ExtensionContext context) {
        boolean needsProcesses = context.getTags().contains(Lane.SIGNALS);
        if (cluster == null || (needsProcesses && cluster.node("n1").isEmbedded())) {
            var plan = ClusterPlan.of("shared", 3).withShortLog();
            cluster = ProcessCluster.open(needsProcesses ? plan.asProcesses() : plan);
        } else {
            cluster.repair();
        }
        return cluster;
    }
}
