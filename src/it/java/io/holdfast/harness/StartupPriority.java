package io.holdfast.harness;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Raises the scheduling priority of a node's main thread, which only starts the node. Otherwise that one thread gets
 * the same share as each thread of the clients and the other nodes: less than a tenth of the CPU time if they saturate
 * the machine, so that a restart can exceed its timeout.
 */
final class StartupPriority {

    private static final List<String> NICE = List.of("nice", "-n", "-10");

    /** HotSpot then sets the niceness of each thread that it starts, instead of inheriting that of the main thread. */
    private static final String OWN_THREAD_PRIORITIES = "-XX:ThreadPriorityPolicy=1";

    private static final boolean AVAILABLE = canRaisePriority();

    private StartupPriority() {}

    /** Whether this process may raise priorities, which needs root on Linux. */
    static boolean isAvailable() {
        return AVAILABLE;
    }

    /** The command that starts a JVM; with the priority, if that is available. */
    static List<String> javaCommand() {
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return AVAILABLE ? with(NICE, java, OWN_THREAD_PRIORITIES) : List.of(java);
    }

    /** Without the privilege, {@code nice} prints a warning and runs its command anyway. */
    private static boolean canRaisePriority() {
        if (!System.getProperty("os.name").equals("Linux")) {
            return false;
        }
        try (var errors = new ProcessBuilder(with(NICE, "true")).start().getErrorStream()) {
            return errors.readAllBytes().length == 0;
        } catch (IOException _) {
            return false;
        }
    }

    private static List<String> with(List<String> command, String... arguments) {
        return Stream.concat(command.stream(), Stream.of(arguments)).toList();
    }
}
