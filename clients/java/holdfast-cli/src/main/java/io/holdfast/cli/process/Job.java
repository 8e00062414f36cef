package io.holdfast.cli.process;

import io.holdfast.cli.core.Shell;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A command and all the processes that it starts. It has the standard streams of this program, and is ended if this
 * program dies or stalls before the job is closed. A program runs at most one job, and no other process beside it.
 */
public interface Job extends AutoCloseable {

    /** @param grace how long the command may take to stop; this program may stall for five times as long */
    static Job start(List<String> command, Shell shell, Duration grace) throws IOException {
        return Shell.isWindows() ? new WindowsJob(command, shell) : new ProcessGroup(command, shell, grace);
    }

    /** Returns the exit code of the command; after a signal, that is 128 plus its number. */
    CompletableFuture<Integer> exitCode();

    /** Passes on a signal that this program has received. */
    void signal(int number);

    /** Requests all processes to stop, and kills those that remain when the command has ended or the time has passed. */
    void terminate(Duration grace);

    /** Leaves the processes that still run to themselves. */
    @Override
    void close();
}
