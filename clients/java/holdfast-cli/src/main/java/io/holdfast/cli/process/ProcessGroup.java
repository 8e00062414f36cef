package io.holdfast.cli.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Shell;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A job on a POSIX system: a process group of its own, which the JDK cannot create. This program reports the groups of
 * its descendants to a watchdog every second. If the reports end, the watchdog ends those groups.
 */
final class ProcessGroup implements Job {

    private static final String WATCHDOG = """
            trap '' HUP INT QUIT TERM PIPE TSTP TTIN TTOU
            while read -r -t $(($1 * 5)) report; do groups=$report; done
            kill -TERM -- $groups 2>/dev/null
            echo "holdfast: the program has died or stalled, and is losing the lock; terminating the command" >&2
            sleep "$1" 2>/dev/null
            kill -KILL -- $groups 2>/dev/null
            """;

    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);

    private static final int SIGKILL = 9;
    private static final int SIGTERM = 15;
    private static final int SIGTTIN = 21;
    private static final int SIGTTOU = 22;
    private static final int SIGCONT = System.getProperty("os.name").equals("Linux") ? 18 : 19;
    private static final long SIG_IGN = 1;
    private static final int WUNTRACED = 2;
    private static final int POSIX_SPAWN_SETPGROUP = 2;
    private static final int POSIX_SPAWN_SETSIGMASK = 8;
    private static final int PR_SET_CHILD_SUBREAPER = 36;

    /** Exceeds the size of each opaque structure on all systems. */
    private static final int STRUCTURE_BYTES = 1_024;

    private static final NativeLibrary C = NativeLibrary.c();

    private final Arena memory = Arena.ofAuto();
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private final List<String> environment;
    private final int watchdog;

    /** The id of the command, and of the group that it leads. */
    private final int group;

    /** The controlling terminal, or -1. */
    private final int terminal;

    ProcessGroup(List<String> command, Shell shell, Duration grace) throws IOException {
        environment = shell.environment().entrySet().stream()
                .map(variable -> variable.getKey() + "=" + variable.getValue())
                .toList();
        if (C.has("prctl")) { // orphans then remain descendants of this process, even if they leave the group
            C.call("prctl", PR_SET_CHILD_SUBREAPER, 1L, 0L, 0L, 0L);
        }
        shell.signals().handle("TSTP", _ -> {}); // if this program were suspended, the command would go on without it
        var pipe = memory.allocate(JAVA_INT, 2);
        if (C.call("pipe", pipe) != 0) {
            throw new IOException("cannot start the command: too many open files");
        }
        int reports = pipe.getAtIndex(JAVA_INT, 1);
        var watchdogFiles = closing(reports, 1);
        C.call("posix_spawn_file_actions_adddup2", watchdogFiles, pipe.getAtIndex(JAVA_INT, 0), 0);
        watchdog = spawn(WATCHDOG, List.of(Long.toString(grace.toSeconds())), watchdogFiles);
        C.call("close", pipe.getAtIndex(JAVA_INT, 0));
        // The shell makes the first report itself, because this program may die right after starting it.
        var script = "echo -$$ >&%1$s && exec \"$@\" %1$s>&-".formatted(reports);
        group = spawn(script, command, closing());
        terminal = C.call("open", memory.allocateFrom("/dev/tty"), 0);
        C.callForPointer("signal", SIGTTOU, SIG_IGN); // lets this program take the terminal back
        Thread.ofPlatform().daemon().name("job").start(this::await);
        Thread.ofPlatform().daemon().name("reports").start(() -> keepReporting(reports));
    }

    private void keepReporting(int reports) {
        while (!exitCode.isDone()) {
            var ids = groups().mapToObj(id -> "-" + id).collect(Collectors.joining(" ", "", "\n"));
            C.call("write", reports, Arena.ofAuto().allocateFrom(ids), (long) ids.length());
            LockSupport.parkNanos(REPORT_INTERVAL.toNanos());
        }
    }

    /** Returns the command's group, and those that its descendants have created, as {@code timeout} does. */
    private IntStream groups() {
        int own = C.call("getpgrp");
        var others = ProcessHandle.current()
                .descendants()
                .mapToInt(process -> C.call("getpgid", (int) process.pid()))
                .filter(id -> id > 1 && id != watchdog && id != own);
        return IntStream.concat(IntStream.of(group), others).distinct();
    }

    private MemorySegment closing(int... descriptors) {
        var actions = memory.allocate(STRUCTURE_BYTES, Long.BYTES);
        C.call("posix_spawn_file_actions_init", actions);
        for (int descriptor : descriptors) {
            C.call("posix_spawn_file_actions_addclose", actions, descriptor);
        }
        return actions;
    }

    /** Starts a shell script without blocked signals, as the leader of a new group. */
    private int spawn(String script, List<String> arguments, MemorySegment fileActions) throws IOException {
        var attributes = memory.allocate(STRUCTURE_BYTES, Long.BYTES);
        C.call("posix_spawnattr_init", attributes);
        C.call("posix_spawnattr_setsigmask", attributes, memory.allocate(STRUCTURE_BYTES, Long.BYTES));
        C.call("posix_spawnattr_setflags", attributes, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK);
        var words = Stream.concat(Stream.of("bash", "-c", script, "holdfast"), arguments.stream());
        var process = memory.allocate(JAVA_INT);
        int error = C.call(
                "posix_spawnp",
                process,
                memory.allocateFrom("bash"),
                fileActions,
                attributes,
                strings(words.toList()),
                strings(environment));
        if (error != 0) {
            throw new IOException(
                    "cannot start the command: it needs bash, whose start failed with the error number " + error);
        }
        return process.get(JAVA_INT, 0);
    }

    /** An unchanged variable keeps its bytes, even if they are no text. */
    private MemorySegment strings(List<String> texts) {
        var inherited = C.strings("environ");
        var pointers = memory.allocate(ADDRESS, texts.size() + 1L);
        for (int i = 0; i < texts.size(); i++) {
            pointers.setAtIndex(ADDRESS, i, inherited.computeIfAbsent(texts.get(i), memory::allocateFrom));
        }
        return pointers;
    }

    /** Waits for any child, so that adopted orphans do not remain as zombies. */
    private void await() {
        var result = memory.allocate(JAVA_INT);
        while (!exitCode.isDone()) {
            if (C.call("waitpid", -1, result, WUNTRACED) != group) {
                continue;
            }
            int status = result.get(JAVA_INT, 0);
            int signal = status & 0x7f;
            int detail = (status >> 8) & 0xff;
            if (signal == 0x7f) {
                onStopped(detail);
            } else {
                exitCode.complete(signal == 0 ? detail : CommandFailure.SIGNALLED + signal);
            }
        }
    }

    /**
     * Hands the terminal over only when the command needs it, because the other programs of a pipeline lose it. A command
     * that has the terminal is not left suspended, since no shell would notice that.
     */
    private void onStopped(int signal) {
        if (signal == SIGTTIN || signal == SIGTTOU) {
            if (C.call("tcgetpgrp", terminal) == C.call("getpgrp")) {
                C.call("tcsetpgrp", terminal, group);
            } else {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200)); // this program runs in the background
            }
            signal(SIGCONT);
        } else if (hasTerminal()) {
            signal(SIGCONT);
        }
    }

    private boolean hasTerminal() {
        return terminal >= 0 && C.call("tcgetpgrp", terminal) == group;
    }

    @Override
    public CompletableFuture<Integer> exitCode() {
        return exitCode;
    }

    @Override
    public void signal(int number) {
        groups().forEach(id -> C.call("kill", -id, number));
    }

    @Override
    public void terminate(Duration grace) {
        signal(SIGTERM);
        exitCode.copy()
                .completeOnTimeout(0, grace.toNanos(), TimeUnit.NANOSECONDS)
                .join();
        signal(SIGKILL);
    }

    @Override
    public void close() {
        if (hasTerminal()) {
            C.call("tcsetpgrp", terminal, C.call("getpgrp"));
        }
        C.call("kill", watchdog, SIGKILL);
    }
}
