package io.holdfast.web.server;

import io.holdfast.diagnosis.LatestProblems;
import io.holdfast.web.Api;
import io.holdfast.web.Problem;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import org.springframework.web.servlet.HandlerMapping;

/**
 * Records the metric {@code http.server.requests} as Spring would. Spring's own observation is switched off, because it
 * is slower; see {@code docs/internals/measurements.md}.
 */
public final class RequestMeters {

    private record Kind(String method, String uri, int status) {}

    private final MeterRegistry meters;
    private final LatestProblems latest;
    private final ConcurrentMap<Kind, Timer> timers = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, Counter> failures = new ConcurrentHashMap<>();

    public RequestMeters(MeterRegistry meters, LatestProblems latest) {
        this.latest = latest;
        this.meters = meters;
    }

    void record(HttpServletRequest request, HttpServletResponse response, long nanos) {
        int status = response.getStatus();
        var kind = new Kind(method(request), uri(request, response, status), status);
        timers.computeIfAbsent(kind, this::timer).record(nanos, TimeUnit.NANOSECONDS);
        if ((status == 429 || status >= 500) && request.getAttribute(Problem.SENT) instanceof Problem problem) {
            latest.record(problem.type().code(), status, problem.detail());
            failures.computeIfAbsent(problem.type().code(), this::counter).increment();
        }
    }

    private Counter counter(String code) {
        return Counter.builder("holdfast.problems")
                .description("Responses with the status 429 or 5xx that this node has produced, by problem code")
                .tag("code", code)
                .register(meters);
    }

    private Timer timer(Kind kind) {
        return Timer.builder("http.server.requests")
                .description("HTTP requests, from their headers to the response")
                .tag("method", kind.method())
                .tag("uri", kind.uri())
                .tag("status", Integer.toString(kind.status()))
                .tag("outcome", outcome(kind.status()))
                .register(meters);
    }

    /** Clients can send any HTTP method, so the tag is limited to known methods to bound its cardinality. */
    private static String method(HttpServletRequest request) {
        return switch (request.getMethod()) {
            case "GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS" -> request.getMethod();
            default -> "OTHER";
        };
    }

    private static String uri(HttpServletRequest request, HttpServletResponse response, int status) {
        if (request.getAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE) instanceof String pattern) {
            return pattern;
        }
        if (status / 100 == 3) {
            return "REDIRECTION";
        }
        return response.getHeader(Api.LEADER) != null ? "FORWARDED" : "UNKNOWN";
    }

    private static String outcome(int status) {
        return switch (status / 100) {
            case 1 -> "INFORMATIONAL";
            case 2 -> "SUCCESS";
            case 3 -> "REDIRECTION";
            case 4 -> "CLIENT_ERROR";
            default -> "SERVER_ERROR";
        };
    }
}
