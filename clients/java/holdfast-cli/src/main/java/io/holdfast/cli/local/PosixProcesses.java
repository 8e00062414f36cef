package io.holdfast.cli.local;

import io.holdfast.cli.core.CommandFailure;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** Runs a node under a shell that records its exit code, and recognizes it by the directory in its command line. */
final class PosixProcesses implements ProcessControl {

    /** The option that precedes the node's directory. */
    static final String MARKER = "-Dholdfast.launched-as=";

    private static final Pattern MARKED_DIRECTORY =
            Pattern.compile(MARKER + "(.*?/\\.holdfast/n[0-9]+)(?:[\\s\\x00]|$)");

    /** Job control puts the shell into a process group of its own. */
    private static final String SUPERVISOR = """
            set -m
            nohup sh -c '"$@" & echo "$!" >"$0/pid.new" && mv "$0/pid.new" "$0/pid"
              wait "$!"; echo "$?" >"$0/exit"' "$0" "$@" </dev/null &
            """;

    private static final Path PROC = Path.of("/proc");
    private static final int COMMAND_LINE_BYTES_MAX = 1 << 17;
    private static final Duration READ_INTERVAL = Duration.ofMillis(20);
    private static final int READS_MAX = 500;
    private static final int EQUAL_READS = 3;

    @Override
    public void start(ProcessBuilder builder, Path directory) throws IOException {
        builder.command().addAll(0, List.of("bash", "-c", SUPERVISOR, directory.toString()));
        builder.start().getOutputStream().close();
    }

    /**
     * During an exec, the command line can be empty or incomplete. So a process counts as another one only if it
     * repeatedly shows the same command line without the marker.
     */
    @Override
    public boolean isNode(ProcessHandle process, Path directory) throws IOException, InterruptedException {
        var previous = "";
        int equalReads = 0;
        for (int read = 0; read < READS_MAX; read++) {
            var line = commandLine(process.pid());
            var marked = MARKED_DIRECTORY.matcher(line);
            if (marked.find()) {
                return isSameDirectory(Path.of(marked.group(1)), directory);
            }
            // A kernel thread and a process that has exited have neither a command line nor a program.
            if (line.isEmpty() && !Files.exists(PROC.resolve(process.pid() + "/exe"))) {
                return false;
            }
            equalReads = !line.isEmpty() && line.equals(previous) ? equalReads + 1 : 1;
            if (equalReads == EQUAL_READS) {
                return false;
            }
            previous = line;
            Thread.sleep(READ_INTERVAL);
        }
        throw CommandFailure.failed("cannot read the command line of process " + process.pid()
                + ": if it is not a node, delete " + directory.resolve(PID_FILE));
    }

    /** The checkout may have been reached through a symbolic link. */
    private static boolean isSameDirectory(Path marked, Path directory) throws IOException {
        return Files.exists(marked) && Files.isSameFile(marked, directory);
    }

    /** Returns an empty string if the process has ended. */
    private static String commandLine(long pid) throws IOException {
        var charset = Charset.forName(System.getProperty("native.encoding"));
        if (!Files.exists(PROC.resolve("self/cmdline"))) {
            var ps = new ProcessBuilder("ps", "-ww", "-o", "command=", "-p", Long.toString(pid)).start();
            try (var output = ps.getInputStream()) {
                return new String(output.readAllBytes(), charset).strip();
            }
        }
        var file = PROC.resolve(pid + "/cmdline");
        // One system call, because a second one could read from the next program.
        try (var input = new FileInputStream(file.toFile())) {
            var bytes = new byte[COMMAND_LINE_BYTES_MAX];
            return new String(bytes, 0, Math.max(0, input.read(bytes)), charset);
        } catch (IOException e) {
            if (Files.exists(file.resolveSibling("exe"))) {
                throw e;
            }
            return "";
        }
    }

    @Override
    public void terminate(ProcessHandle process, Path directory) {
        process.destroy();
    }

    @Override
    public void kill(ProcessHandle process, Path directory) {
        process.destroyForcibly();
    }
}
