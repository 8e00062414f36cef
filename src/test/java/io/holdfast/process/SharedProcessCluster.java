package io.holdfast.process;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Keeps the cluster of {@link OnSharedCluster}. A class with a test that failed takes it along, as evidence, and the next
 * class gets another.
 */
final class SharedProcessCluster implements ParameterResolver, BeforeEachCallback, AfterEachCallback, AfterAllCallback {

    private static @Nullable ProcessCluster cluster;
    private static boolean failed;

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == ProcessCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return whole();
    }

    /** Tests of a class that got the cluster once, before all of them, find it whole again as well. */
    @Override
    public void beforeEach(ExtensionContext context) {
        var unused = whole();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        failed |= context.getExecutionException().isPresent();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (failed || context.getExecutionException().isPresent()) {
            failed = true;
            close();
        }
    }

    /** Never two clusters at a time share the processors. */
    static synchronized void close() {
        if (cluster != null) {
            if (failed) {
                cluster.keepEvidence();
            }
            cluster.close();
            cluster = null;
            failed = false;
        }
    }

    private static synchronized ProcessCluster whole() {
        if (cluster == null) {
            cluster = ProcessCluster.open(ClusterPlan.of("shared", 3).withShortLog());
        } else {
            cluster.mend();
        }
        return cluster;
    }
}
