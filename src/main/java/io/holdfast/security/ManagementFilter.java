package io.holdfast.security;

import io.holdfast.core.AccessRole;
import io.holdfast.web.Caller;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.security.Principal;
import java.util.Set;

/**
 * Protects the management endpoints: health is public, metrics and info need the role reader (metrics also a rule for
 * them, if the key has rules), everything else the role operator. The framework decides who sees health details, by the
 * principal and role that this filter provides.
 */
final class ManagementFilter extends HttpFilter {

    static final String ROOT = "/actuator";

    private static final long serialVersionUID = 1L;
    private static final String HEALTH = ROOT + "/health";
    private static final Set<String> PROBES = Set.of("/livez", "/readyz");
    private static final Set<String> READER_ENDPOINTS = Set.of("info", "prometheus", "metrics", "raft");
    private static final Set<String> METRICS_ENDPOINTS = Set.of("prometheus", "metrics");

    private final transient AuthenticationFilter callers;

    ManagementFilter(AuthenticationFilter callers) {
        this.callers = callers;
    }

    /** Whether the path is a probe or a management endpoint. */
    static boolean covers(String path) {
        return PROBES.contains(path) || path.equals(ROOT) || path.startsWith(ROOT + '/');
    }

    private static boolean isHealth(String path) {
        return PROBES.contains(path) || path.equals(HEALTH) || path.startsWith(HEALTH + '/');
    }

    @Override
    protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        var path = request.getServletPath();
        boolean health = isHealth(path);
        if (health && !callers.hasCredentials(request)) {
            chain.doFilter(request, response);
            return;
        }
        callers.doFilter(request, response, (_, _) -> {
            var caller = Caller.of(request);
            var needed = health || READER_ENDPOINTS.contains(endpoint(path)) ? AccessRole.READER : AccessRole.OPERATOR;
            caller.require(needed);
            if (METRICS_ENDPOINTS.contains(endpoint(path))) {
                requireAllMetrics(caller);
            } else if (!health) {
                AccessCheck.refuseMetricsRole(caller);
            }
            chain.doFilter(new AuthenticatedRequest(request, caller), response);
        });
    }

    /** Metrics name the queues and caches of all tenants. */
    private static void requireAllMetrics(Caller caller) {
        if (!caller.access().allows(AccessRole.READER, "metrics", "")) {
            throw caller.forbidden(
                    "read the metrics, which name all queues and caches; use a key with the role metrics");
        }
    }

    private static String endpoint(String path) {
        if (path.length() <= ROOT.length() + 1) {
            return "info";
        }
        int end = path.indexOf('/', ROOT.length() + 1);
        return path.substring(ROOT.length() + 1, end < 0 ? path.length() : end);
    }

    /** Presents the caller to the framework as the request's principal and role. */
    private static final class AuthenticatedRequest extends HttpServletRequestWrapper {

        private final Caller caller;

        private AuthenticatedRequest(HttpServletRequest request, Caller caller) {
            super(request);
            this.caller = caller;
        }

        @Override
        public Principal getUserPrincipal() {
            return () -> caller.principal();
        }

        @Override
        public boolean isUserInRole(String role) {
            return caller.access().allows(AccessRole.OPERATOR);
        }
    }
}
