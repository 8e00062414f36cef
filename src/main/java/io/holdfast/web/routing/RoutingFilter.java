package io.holdfast.web.routing;

import io.holdfast.web.Api;
import io.holdfast.web.CheckedHeaders;
import io.holdfast.web.ProblemException;
import io.holdfast.web.load.LoadLimit;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.IOException;
import java.util.regex.Pattern;

/** Routes mutating requests to a node that can handle them. Runs after authentication. */
public final class RoutingFilter extends HttpFilter {

    private static final long serialVersionUID = 1L;

    private static final Pattern DOT_SEGMENT = Pattern.compile("/(?:\\.|%2[eE]){1,2}(?:/|$)");

    private final transient BufferedRequestReader requests;
    private final transient LeaderRouting routing;
    private final transient LoadLimit loadLimit;

    public RoutingFilter(BufferedRequestReader requests, LeaderRouting routing, LoadLimit loadLimit) {
        this.requests = requests;
        this.routing = routing;
        this.loadLimit = loadLimit;
    }

    @Override
    protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        rejectDotSegments(request);
        if (request.getDispatcherType() == DispatcherType.ERROR) {
            chain.doFilter(request, response);
            return;
        }
        if (!isMutation(request)) {
            loadLimit.checkWait(request);
            chain.doFilter(request, response);
            return;
        }
        var bufferedRequest = requests.read(request, path(request));
        loadLimit.checkWait(bufferedRequest);
        response.setHeader(Api.IDEMPOTENCY_KEY, bufferedRequest.key().key());
        var unflushed = new Unflushed(response);
        if (bufferedRequest.isAnsweredAnywhere() || routing.routeUnlessLeader(bufferedRequest, unflushed)) {
            chain.doFilter(bufferedRequest, unflushed);
        }
    }

    /** The container resolves these segments but controllers do not, so the change would be routed by another path. */
    private static void rejectDotSegments(HttpServletRequest request) {
        if (!CheckedHeaders.isRead(request.getMethod())
                && DOT_SEGMENT.matcher(request.getRequestURI()).find()) {
            throw ProblemException.badRequest(
                    ". and .. cannot be names or keys, because clients and proxies remove them from paths; choose another");
        }
    }

    /** Ignores flushes, so that the container sends the answer in one piece with a Content-Length. */
    private static final class Unflushed extends HttpServletResponseWrapper {

        private Unflushed(HttpServletResponse response) {
            super(response);
        }

        @Override
        public void flushBuffer() {
            // the container flushes at the end
        }
    }

    /** Compares the decoded path, as the controllers see it; else an encoded spelling would bypass the filter. */
    static boolean isMutation(HttpServletRequest request) {
        return switch (request.getMethod()) {
            case "GET", "HEAD", "OPTIONS", "TRACE" -> false;
            default -> path(request).startsWith(Api.V1 + '/');
        };
    }

    private static String path(HttpServletRequest request) {
        var info = request.getPathInfo();
        return info == null ? request.getServletPath() : request.getServletPath() + info;
    }
}
