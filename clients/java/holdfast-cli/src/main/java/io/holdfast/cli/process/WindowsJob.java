package io.holdfast.cli.process;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.holdfast.cli.core.Shell;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A job on Windows. This program joins a job object, which its descendants inherit, and which ends them when it exits. */
final class WindowsJob implements Job {

    private static final int EXTENDED_LIMIT_INFORMATION = 9;
    private static final int INFORMATION_BYTES = 144;
    private static final int LIMIT_FLAGS_OFFSET = 16;
    private static final int KILL_ON_JOB_CLOSE = 0x2000;

    private final NativeLibrary kernel = NativeLibrary.named("kernel32");
    private final MemorySegment job = kernel.callForPointer("CreateJobObjectW", MemorySegment.NULL, MemorySegment.NULL);
    private final CompletableFuture<Integer> exitCode;
    private boolean isTerminated;

    WindowsJob(List<String> command, Shell shell) throws IOException {
        if (!setLimits(KILL_ON_JOB_CLOSE)
                || kernel.call("AssignProcessToJobObject", job, kernel.callForPointer("GetCurrentProcess")) == 0) {
            throw new IOException("cannot start the command: Windows refuses a job object for it");
        }
        exitCode = shell.process(command).inheritIO().start().onExit().thenApply(Process::exitValue);
    }

    private boolean setLimits(int flags) {
        var information = Arena.ofAuto().allocate(INFORMATION_BYTES, Long.BYTES);
        information.set(JAVA_INT, LIMIT_FLAGS_OFFSET, flags);
        return kernel.call("SetInformationJobObject", job, EXTENDED_LIMIT_INFORMATION, information, INFORMATION_BYTES)
                != 0;
    }

    @Override
    public CompletableFuture<Integer> exitCode() {
        return exitCode;
    }

    /** The console sends Ctrl+C to the command itself. */
    @Override
    public void signal(int number) {}

    /** Windows has no request to stop. Detached processes end when this program exits. */
    @Override
    public void terminate(Duration grace) {
        isTerminated = true;
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    }

    @Override
    public void close() {
        if (!isTerminated) {
            setLimits(0);
        }
    }
}
