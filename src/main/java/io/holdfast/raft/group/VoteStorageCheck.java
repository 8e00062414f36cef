package io.holdfast.raft.group;

import io.holdfast.disk.RecoveryAdvice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.server.RaftServer;

/**
 * Checks that each group could store a vote, which takes a new file. Appending to an open log succeeds even if the
 * volume has no free inodes, or the files were deleted, so the fault would otherwise stay hidden until an election.
 * Used by one thread.
 */
final class VoteStorageCheck {

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A directory, because creating a file would also fail while the process has no free file descriptor. */
    private static final String PROBE = "vote-check";

    private final Path dataDir;
    private final Consumer<UncheckedIOException> onFailure;
    private long dueNanos = System.nanoTime();

    /** @param onFailure must make the node exit */
    VoteStorageCheck(Path dataDir, Consumer<UncheckedIOException> onFailure) {
        this.dataDir = dataDir;
        this.onFailure = onFailure;
    }

    /** Checks these groups, unless the last check is recent. */
    void tick(List<RaftServer.Division> divisions) {
        if (System.nanoTime() - dueNanos >= 0) {
            dueNanos = System.nanoTime() + INTERVAL_NANOS;
            // The files of a group are created before it runs, and deleted after it has been closed.
            divisions.stream()
                    .filter(division -> division.getInfo().getLifeCycleState().isRunning())
                    .forEach(this::check);
        }
    }

    private void check(RaftServer.Division division) {
        var current = division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
        var vote = current.resolve(MetadataRepair.VOTE);
        var probe = current.resolve(PROBE);
        try {
            if (Files.notExists(vote)) {
                throw new NoSuchFileException(vote.toString());
            }
            Files.deleteIfExists(probe); // left by a crash
            Files.delete(Files.createDirectory(probe));
        } catch (IOException e) {
            if (division.getInfo().isAlive()) {
                onFailure.accept(new UncheckedIOException(describe(vote, e), e));
            }
        }
    }

    private String describe(Path vote, IOException failure) {
        return failure instanceof NoSuchFileException
                ? vote + " was deleted while the node was running; " + RecoveryAdvice.about(dataDir)
                : "this node cannot store a vote (" + failure
                        + "); check the free inodes, free space and permissions of " + dataDir
                        + ", then restart the node";
    }
}
