package io.holdfast.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.placement.Placement;
import io.holdfast.web.Http;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A three-node cluster shared by all tests that need no special settings. It starts on first use and stops with the
 * JVM. A test must restart any node that it stops, and use unique names. These test classes have the order {@link
 * #LAST}, so that no other test shares the machine with an idle cluster.
 */
final class SharedCluster {

    static final int LAST = Integer.MAX_VALUE - 1;

    static final Duration COMMAND_LIMIT = Duration.ofMinutes(6);

    private static final int NODES = 3;
    private static final Duration STABLE_LIMIT = Duration.ofSeconds(90);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final List<String> PREFERRED_LEADERS =
            Placement.of(NODES, List.of("n1", "n2", "n3"), NODES).leaders();

    private static @Nullable SharedCluster instance;

    private final Launcher launcher;
    private final List<Http> nodes;
    private List<JsonNode> views = List.of();

    private SharedCluster() throws IOException {
        var home = Files.createTempDirectory("holdfast-shared-cluster");
        launcher = new Launcher(home);
        launcher.takePackagedJar();
        launcher.useLongTimeouts();
        // The server's default, so that the examples involve groups led by other nodes.
        launcher.set("HOLDFAST_DATA_GROUPS", String.valueOf(NODES));
        launcher.deleteAtEnd();
        nodes = IntStream.rangeClosed(1, NODES)
                .mapToObj(node -> new Http(launcher.httpPort(node)))
                .toList();
        run("up");
    }

    private void run(String command) {
        var done = launcher.run(COMMAND_LIMIT, command);
        assertThat(done.exitCode()).as(done.output()).isZero();
    }

    /** Returns the cluster's launcher, once all nodes are up and leadership is balanced. */
    static Launcher launcher() {
        return stable().launcher;
    }

    /** Returns the leader of the coordination group, once all nodes agree on it. */
    static String leader() {
        return leaders(stable().views.getFirst()).getFirst();
    }

    /** Returns the number of a node that does not lead the coordination group. */
    static int follower() {
        return leader().equals("n1") ? 2 : 1;
    }

    /** Waits for the leadership transfers that follow a restart or a membership change by several seconds. */
    static void awaitStable() {
        stable();
    }

    private static synchronized SharedCluster stable() {
        if (instance == null) {
            try {
                instance = new SharedCluster();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        instance.awaitLeaders();
        return instance;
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

    private void awaitLeaders() {
        long deadline = System.nanoTime() + STABLE_LIMIT.toNanos();
        while (!isStable()) {
            assertThat(deadline - System.nanoTime())
                    .withFailMessage("the cluster is not stable: %s", views)
                    .isPositive();
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    /** A node is briefly not ready while it takes over a group. */
    private boolean isStable() {
        views = nodes.stream().map(node -> node.get("/api/v1/cluster").json()).toList();
        return views.stream().allMatch(view -> allAreAlive(view) && hasPreferredLeaders(view))
                && views.stream().map(SharedCluster::leaders).distinct().count() == 1
                && nodes.stream().allMatch(node -> node.get("/readyz").status() == 200);
    }

    private static boolean allAreAlive(JsonNode view) {
        return view.path("nodes")
                .valueStream()
                .filter(node -> !node.path("standing").asString("").equals("REMOVED"))
                .allMatch(node -> node.path("state").asString("").equals("ALIVE"));
    }

    /** One data group per node is not enough: the balancer moves each group to one particular node. */
    private static boolean hasPreferredLeaders(JsonNode view) {
        var leaders = leaders(view);
        return leaders.size() == 1 + NODES
                && !leaders.getFirst().isEmpty()
                && leaders.subList(1, leaders.size()).equals(PREFERRED_LEADERS);
    }

    /** The leader of the coordination group, then those of the data groups; an empty name if there is none. */
    private static List<String> leaders(JsonNode view) {
        return view.path("groups")
                .valueStream()
                .map(group -> group.path("leader").asString(""))
                .toList();
    }
}
