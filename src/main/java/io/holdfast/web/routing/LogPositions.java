package io.holdfast.web.routing;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

/**
 * The log positions at which the parts of a request were committed, each in the log of its group; kept as a request attribute
 * for the audit log. Thread-safe.
 */
public final class LogPositions {

    private static final String ATTRIBUTE = LogPositions.class.getName();

    private final Queue<String> noted = new ConcurrentLinkedQueue<>();

    private LogPositions() {}

    static LogPositions on(HttpServletRequest request) {
        var logPositions = new LogPositions();
        request.setAttribute(ATTRIBUTE, logPositions);
        return logPositions;
    }

    /** @param sequence 0 if the answer needed no log entry; it is then not recorded */
    void note(String group, long sequence) {
        if (sequence > 0) {
            noted.add(group + '=' + sequence);
        }
    }

    /**
     * Formats the positions, for example as {@code coordination=17}, or {@code data-1=4 data-2=9}; empty if nothing
     * was logged.
     */
    public static String of(HttpServletRequest request) {
        return request.getAttribute(ATTRIBUTE) instanceof LogPositions logPositions
                ? logPositions.noted.stream().sorted().collect(Collectors.joining(" "))
                : "";
    }
}
