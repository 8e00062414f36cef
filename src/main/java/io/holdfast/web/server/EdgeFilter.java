package io.holdfast.web.server;

import io.holdfast.web.Api;
import io.holdfast.web.PathPrefix;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemWriter;
import io.holdfast.web.load.LoadLimit;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.function.Predicate;
import org.apache.coyote.CloseNowException;

/**
 * The outermost filter: adds the node's name to each response, records metrics, sheds load, and writes the problems that later
 * filters throw.
 */
public final class EdgeFilter extends HttpFilter {

    private static final long serialVersionUID = 1L;

    private final transient String node;
    private final transient ProblemWriter problems;
    private final transient RequestMeters meters;
    private final transient LoadLimit loadLimit;
    private final transient ConnectionDraining connectionDraining;

    /** Health probes are exempt from load shedding; else an orchestrator would kill a node because it is busy. */
    private final transient Predicate<HttpServletRequest> isProbe;

    public EdgeFilter(
            String node,
            ProblemWriter problems,
            RequestMeters meters,
            LoadLimit loadLimit,
            ConnectionDraining connectionDraining,
            Predicate<HttpServletRequest> isProbe) {
        this.node = node;
        this.problems = problems;
        this.meters = meters;
        this.loadLimit = loadLimit;
        this.connectionDraining = connectionDraining;
        this.isProbe = isProbe;
    }

    @Override
    protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        response.setHeader(Api.NODE, node);
        boolean closes = connectionDraining.isDraining() || loadLimit.shedsConnections();
        if (closes && request.getProtocol().startsWith("HTTP/1")) {
            response.setHeader("Connection", "close");
        }
        if (request.getDispatcherType() == DispatcherType.ERROR) {
            chain.doFilter(request, response);
            return;
        }
        long start = System.nanoTime();
        try {
            if (request.getRequestURI().indexOf(';') >= 0) {
                throw ProblemException.badRequest(
                        "a path must not contain semicolons; write a semicolon in a name as %3B");
            }
            if (!request.getRequestURI().startsWith(request.getContextPath())) {
                throw ProblemException.badRequest("a path must begin with a single slash; remove the others");
            }
            admit(request, PathPrefix.applyTo(request, response), chain);
            if (request.getAttribute(Api.ABORT_CAUSE) instanceof Exception broken) {
                // Close the connection, or a truncated body would appear complete to the client.
                throw new CloseNowException("the response was aborted", broken);
            }
        } catch (ProblemException e) {
            problems.write(request, response, e.problem());
        } finally {
            meters.record(request, response, System.nanoTime() - start);
        }
    }

    private void admit(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (isProbe.test(request)) {
            chain.doFilter(request, response);
            return;
        }
        try (var _ = loadLimit.admit(request)) {
            chain.doFilter(request, response);
        }
    }
}
