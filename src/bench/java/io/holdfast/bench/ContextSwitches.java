package io.holdfast.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** The voluntary and involuntary context switches of each thread of a process, read from /proc. */
record ContextSwitches(Map<String, Long> byThread) {

    static ContextSwitches of(long pid) {
        var byThread = new HashMap<String, Long>();
        try (var threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            for (Path thread : threads.toList()) {
                try {
                    byThread.put(thread.toString(), count(Files.readString(thread.resolve("status"))));
                } catch (IOException e) {
                    // the thread has just ended
                }
            }
        } catch (IOException e) {
            // not Linux
        }
        return new ContextSwitches(byThread);
    }

    static long count(String status) {
        return status.lines()
                .filter(line -> line.contains("voluntary_ctxt_switches:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
                .sum();
    }

    /** The context switches since the earlier sample, excluding threads that have exited; NaN if unavailable. */
    double since(ContextSwitches earlier) {
        return byThread.isEmpty()
                ? Double.NaN
                : byThread.entrySet().stream()
                        .mapToLong(it -> it.getValue() - earlier.byThread.getOrDefault(it.getKey(), 0L))
                        .sum();
    }
}
