package io.holdfast.cli.local;

import static io.holdfast.cli.core.CommandFailure.failed;

import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.FileUtils;
import picocli.CommandLine.Command;

/** Stops and deletes the local cluster. */
public final class ShutdownCommands {

    private final Output output;
    private final LocalCluster cluster;
    private final String self;

    public ShutdownCommands(Invocation invocation) throws IOException {
        output = invocation.output();
        cluster = new LocalCluster(invocation);
        self = invocation.self();
    }

    @Command(name = "down", description = "stop all nodes, and keep their data")
    public void down() throws IOException, InterruptedException {
        var running = cluster.running();
        if (running.isEmpty()) {
            output.say("Nothing is running.");
            return;
        }
        boolean isArchiveDue = cluster.jvm().isArchiveDue();
        for (var node : running) {
            node.terminate();
        }
        output.say("Stopping " + LocalCluster.names(running));
        if (isArchiveDue) {
            output.say("This takes longer once, to write a cache for faster starts.");
        }
        for (var node : running) {
            cluster.awaitStop(node);
        }
        output.say("All nodes are down; their data is kept (" + self + " clean deletes it).");
    }

    @Command(name = "clean", description = "delete the data, logs and settings of a stopped cluster")
    public void clean() throws IOException, InterruptedException {
        var state = cluster.checkout().state();
        if (!Files.isDirectory(state)) {
            output.say("There is nothing to delete.");
            return;
        }
        try (var _ = cluster.lock()) {
            if (!cluster.running().isEmpty()) {
                throw failed("nodes are running: run " + self + " down first");
            }
            deleteContents(state);
        }
        try {
            Files.delete(state);
        } catch (DirectoryNotEmptyException _) {
            // A command that waited for the lock is creating a new cluster.
        }
        output.say("Deleted .holdfast/: the data, logs and settings of the cluster.");
    }

    /** Deletes the lock last, because another command can then create its own. */
    private static void deleteContents(Path state) throws IOException {
        var lock = state.resolve(StateLock.FILE);
        try (var files = Files.list(state)) {
            for (var file : files.filter(file -> !file.equals(lock)).toList()) {
                FileUtils.forceDelete(file.toFile());
            }
        }
        Files.delete(lock);
    }
}
