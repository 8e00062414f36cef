package io.holdfast.security;

import io.holdfast.core.AccessRole;
import io.holdfast.core.AccessRule;
import io.holdfast.web.ActuatorPaths;
import io.holdfast.web.Caller;
import io.holdfast.web.PathPrefix;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemWriter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.security.Principal;
import org.jspecify.annotations.Nullable;

/**
 * Protects every path that is neither in the API nor a public page. Health is public, and some of Actuator's endpoints
 * are open to readers or to all operators; any other path needs an operator of all resources. The framework decides who
 * sees health details, by the principal and role that this filter provides.
 */
final class ManagementFilter extends HttpFilter {

    private static final long serialVersionUID = 1L;

    private final transient AuthenticationFilter callers;
    private final transient ActuatorPaths actuator;
    private final transient ProblemWriter problems;

    ManagementFilter(AuthenticationFilter callers, ActuatorPaths actuator, ProblemWriter problems) {
        this.callers = callers;
        this.actuator = actuator;
        this.problems = problems;
    }

    @Override
    protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        var endpoint = actuator.endpointAt(request, PathPrefix.strip(request));
        if (ActuatorPaths.HEALTH.equals(endpoint)
                && (!callers.hasCredentials(request) || CrossSiteValve.hasUntrustedHost(request))) {
            chain.doFilter(request, response);
            return;
        }
        try {
            callers.doFilter(request, response, (_, _) -> {
                var caller = Caller.of(request);
                authorize(caller, endpoint);
                chain.doFilter(new AuthenticatedRequest(request, caller), response);
            });
        } catch (ProblemException e) {
            // A management port has no other filter that writes problems.
            problems.write(request, response, e.problem());
        }
    }

    private static void authorize(Caller caller, @Nullable String endpoint) {
        caller.require(AccessRole.READER);
        switch (endpoint) {
            case ActuatorPaths.HEALTH -> {
                // open to every role
            }
            case "prometheus", "metrics" -> requireAllMetrics(caller);
            case ActuatorPaths.INDEX, "info", "raft" -> AccessCheck.refuseMetricsRole(caller);
            // Unlike a heap dump or the environment, these reveal neither secrets nor other tenants' data.
            case "sbom",
                    "loggers",
                    "beans",
                    "conditions",
                    "mappings",
                    "scheduledtasks",
                    "startup",
                    "threaddump",
                    "circuitbreakers",
                    "bulkheads",
                    "ratelimiters",
                    "retries",
                    "timelimiters" -> caller.require(AccessRole.OPERATOR);
            case "shutdown" -> caller.require(AccessRole.OPERATOR, "cluster", "");
            case null, default -> {
                caller.require(AccessRole.OPERATOR);
                if (!caller.access().allows(AccessRole.OPERATOR, AccessRule.ANY, "")) {
                    throw caller.forbidden(
                            "use this path, which is outside the API; use an operator's key without rules");
                }
            }
        }
    }

    /** Metrics name the queues and caches of all tenants. */
    private static void requireAllMetrics(Caller caller) {
        if (!caller.access().allows(AccessRole.READER, "metrics", "")) {
            throw caller.forbidden(
                    "read the metrics, which name all queues and caches; use a key with the role metrics");
        }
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
