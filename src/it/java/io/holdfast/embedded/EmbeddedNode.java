package io.holdfast.embedded;

import io.holdfast.cluster.NodeRuntime;
import io.holdfast.startup.StartFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One run of a complete node inside this JVM. It costs a fraction of a process, but cannot be paused, and closes its
 * files even when it is killed.
 */
public final class EmbeddedNode {

    /** The exit codes of a process after SIGKILL and SIGTERM. */
    private static final int KILLED = 137;

    private static final int TERMINATED = 143;

    /** As much as the tests give to a process. */
    private static final long HEAP_BYTES = 384L << 20;

    private final NodeSockets sockets = new NodeSockets();
    private final CompletableFuture<Integer> requestedExit = new CompletableFuture<>();
    private final CompletableFuture<Integer> exit = new CompletableFuture<>();

    /**
     * Starts a node in the background.
     *
     * @param environment replaces the environment variables of this JVM
     * @param log receives the node's log records, each ending with a line break
     */
    public EmbeddedNode(
            List<String> arguments, Map<String, String> environment, InstantSource clock, Consumer<String> log) {
        recordStart();
        var runtime = new NodeRuntime(clock, HEAP_BYTES, sockets, requestedExit::complete);
        Thread.ofPlatform().daemon().name("embedded-node").start(() -> {
            int code = 1;
            try (var _ = new NodeLog(log)) {
                code = run(arguments, environment, runtime);
            } finally {
                exit.complete(code);
            }
        });
    }

    /** CI counts a file for each start towards the budget of the job. */
    private static void recordStart() {
        var directory = System.getProperty("test.node-starts");
        if (directory != null) {
            try {
                Files.createTempFile(Path.of(directory), "embedded-", "");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Whether tests embed the nodes that need no process; {@code -Dtest.nodes=processes} turns that off. */
    public static boolean isEnabled() {
        return switch (System.getProperty("test.nodes", "embedded")) {
            case "embedded" -> true;
            case "processes" -> false;
            case String other ->
                throw new IllegalArgumentException("test.nodes must be embedded or processes, not '" + other + "'");
        };
    }

    private int run(List<String> arguments, Map<String, String> environment, NodeRuntime runtime) {
        NodeContext context;
        try {
            context = NodeContext.run(arguments, environment, runtime);
        } catch (RuntimeException e) {
            // Spring Boot has logged the failure.
            var known = StartFailure.of(e);
            return known == null ? 1 : known.exitCode();
        }
        try (context) {
            int code = requestedExit.join();
            if (code == KILLED) {
                context.crash(sockets::close);
            }
            return code;
        }
    }

    /** Begins a graceful shutdown. A node that is starting completes its start first. */
    public void terminate() {
        requestedExit.complete(TERMINATED);
    }

    /** Begins to stop the node without a handover, a final snapshot or responses to the requests in flight. */
    public void kill() {
        requestedExit.complete(KILLED);
    }

    /** Completes with the exit code, once the node has released its ports and files. */
    public CompletableFuture<Integer> exit() {
        return exit;
    }

    /** Whether this node has a connection from this local port to a peer. */
    public boolean connectsFrom(int port) {
        return sockets.isOpenAt(port);
    }
}
