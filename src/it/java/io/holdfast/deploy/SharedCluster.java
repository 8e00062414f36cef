package io.holdfast.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A three-node cluster shared by all tests that need no special settings. It starts on first use and stops with the
 * JVM. A test must restart any node that it stops, and use unique names. These test classes have the order {@link
 * #LAST}, so that no other test shares the machine with an idle cluster.
 */
final class SharedCluster {

    static final int LAST = Integer.MAX_VALUE - 1;

    static final Duration COMMAND_LIMIT = Duration.ofMinutes(6);

    private static final int NODES = 3;

    private static @Nullable SharedCluster instance;

    private final Launcher launcher;

    private SharedCluster() throws IOException {
        var home = Files.createTempDirectory("holdfast-shared-cluster");
        launcher = new Launcher(home);
        launcher.takePackagedJar();
        // The server's default, so that the examples involve groups led by other nodes.
        launcher.set("HOLDFAST_DATA_GROUPS", String.valueOf(NODES));
        launcher.deleteAtEnd();
        run("up");
    }

    private void run(String command) {
        var done = launcher.run(COMMAND_LIMIT, command);
        assertThat(done.exitCode()).as(done.output()).isZero();
    }

    /** Returns the cluster's launcher, once all nodes are up and leadership is balanced. */
    static synchronized Launcher launcher() {
        if (instance == null) {
            try {
                instance = new SharedCluster();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        instance.awaitLeaders();
        return instance.launcher;
    }

    /** Deletes all data of the cluster and returns its launcher. Only the last test may call this. */
    static synchronized Launcher emptied() {
        if (instance != null) {
            instance.run("down");
            instance.run("clean");
            instance.run("up");
        }
        return launcher();
    }

    /** A node is briefly not ready while it takes over a group. */
    private void awaitLeaders() {
        Eventually.until(() -> launcher.run(COMMAND_LIMIT, "status")
                        .output()
                        .lines()
                        .filter(line -> line.contains("data-"))
                        .count()
                == NODES);
    }
}
