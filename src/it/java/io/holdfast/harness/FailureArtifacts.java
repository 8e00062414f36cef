package io.holdfast.harness;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Closes a test's clusters, and keeps their logs and data if the test failed. Runs after all tests of the class if
 * registered in a static field, and after each test otherwise.
 */
public final class FailureArtifacts implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {

    private final List<ProcessCluster> clusters = new ArrayList<>();
    private boolean untilAllAreDone;
    private boolean failed;

    public ProcessCluster of(ProcessCluster cluster) {
        clusters.add(cluster);
        return cluster;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        untilAllAreDone = true;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        failed |= context.getExecutionException().isPresent();
        if (!untilAllAreDone) {
            close();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        failed |= context.getExecutionException().isPresent();
        close();
    }

    private void close() {
        for (var cluster : clusters) {
            if (failed) {
                cluster.keepArtifacts();
            }
            cluster.close();
        }
        clusters.clear();
    }
}
