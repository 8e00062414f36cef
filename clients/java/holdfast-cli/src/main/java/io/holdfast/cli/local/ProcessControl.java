package io.holdfast.cli.local;

import io.holdfast.cli.core.Shell;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Starts, recognizes and stops the process of a node, in the way of one operating system. The node's directory holds
 * its process id while it runs, and its exit code afterwards.
 */
sealed interface ProcessControl permits PosixProcesses, WindowsProcesses {

    String PID_FILE = "pid";
    String EXIT_FILE = "exit";

    /** The exit codes that a shell reports for SIGKILL and SIGTERM. */
    int KILLED = 137;

    int TERMINATED = 143;

    static ProcessControl current() {
        return Shell.isWindows() ? new WindowsProcesses() : new PosixProcesses();
    }

    /** Starts a process that outlives this one and does not receive its Ctrl-C. The process id may appear later. */
    void start(ProcessBuilder builder, Path directory) throws IOException;

    /** Whether this process is the running node, and not another one that has reused its process id. */
    boolean isNode(ProcessHandle process, Path directory) throws IOException, InterruptedException;

    /** Requests a graceful shutdown. */
    void terminate(ProcessHandle process, Path directory) throws IOException, InterruptedException;

    void kill(ProcessHandle process, Path directory) throws IOException;
}
