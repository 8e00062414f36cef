package io.holdfast.security;

import io.holdfast.web.ActuatorPaths;
import io.holdfast.web.Api;
import io.holdfast.web.PathPrefix;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemType;
import io.holdfast.web.ProblemWriter;
import io.holdfast.web.RequestInput;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.util.function.Predicate;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.springframework.http.HttpHeaders;
import org.springframework.web.cors.CorsConfiguration;
import org.springframework.web.cors.CorsProcessor;
import org.springframework.web.cors.CorsUtils;
import org.springframework.web.cors.DefaultCorsProcessor;

/**
 * Keeps the web pages of other sites from using a node that the browser can reach, such as one on a developer's machine. It
 * refuses requests from other origins, and requests for a host name that a stranger could own.
 *
 * <p>It must run before proxy headers are applied, because a page under such a name can send {@code X-Forwarded-Host}.
 */
final class CrossSiteValve extends ValveBase {

    private static final String FETCH_SITE = "Sec-Fetch-Site";
    private static final String UNTRUSTED_HOST = CrossSiteValve.class.getName() + ".untrustedHost";
    private static final CorsProcessor CORS = new DefaultCorsProcessor();

    /**
     * The requests that are admitted.
     *
     * @param hosts tests the host name of a request
     * @param api the origins that may use any path; this valve responds to their preflight requests
     * @param actuator the origins that Actuator admits, and responds to itself
     */
    record Policy(Predicate<String> hosts, CorsConfiguration api, CorsConfiguration actuator) {}

    private final String node;
    private final Policy policy;
    private final PublicPages pages;
    private final ActuatorPaths actuator;
    private final ProblemWriter problems;

    CrossSiteValve(String node, Policy policy, PublicPages pages, ActuatorPaths actuator, ProblemWriter problems) {
        super(true);
        this.node = node;
        this.policy = policy;
        this.pages = pages;
        this.actuator = actuator;
        this.problems = problems;
    }

    /** Whether the request was admitted only as a probe, so that its response must have no details. */
    static boolean hasUntrustedHost(HttpServletRequest request) {
        return request.getAttribute(UNTRUSTED_HOST) != null;
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        // Tomcat itself responds to a malformed request, and to one outside the context path.
        if (response.isError()
                || request.getContext() == null
                || (checkHost(request, response) && checkOrigin(request, response))) {
            getNext().invoke(request, response);
        }
    }

    /** Returns whether the request may proceed; otherwise it has got its response. */
    private boolean checkHost(Request request, Response response) throws IOException {
        var host = request.getServerName();
        if (policy.hosts().test(host)) {
            return true;
        }
        if (isRead(request) && (request.getServletPath().equals("/ping") || isHealth(request))) {
            request.setAttribute(UNTRUSTED_HOST, true);
            return true;
        }
        return refuse(
                request,
                response,
                "without authentication, a node does not serve the host name " + RequestInput.quoted(host)
                        + ", which could belong to another site; if it is yours, add it to " + BrowserProperties.HOSTS
                        + " on all nodes");
    }

    /** Returns whether the request may proceed; otherwise it has got its response. */
    private boolean checkOrigin(Request request, Response response) throws IOException {
        var origin = request.getHeader(HttpHeaders.ORIGIN);
        var site = request.getHeader(FETCH_SITE);
        // Browsers send Sec-Fetch-Site only over TLS and to loopback.
        boolean isCrossSite = site == null
                ? origin != null && !isOwn(origin, request)
                : !site.equals("same-origin") && !site.equals("none");
        // A node that forwards a request has checked it. A page cannot send that header without a preflight request.
        if (!isCrossSite || request.getHeader(Api.FORWARDED) != null) {
            return true;
        }
        if (policy.actuator().checkOrigin(origin) != null
                && actuator.endpointAt(request, PathPrefix.strip(request)) != null) {
            return true;
        }
        if (policy.api().checkOrigin(origin) != null) {
            return CORS.processRequest(policy.api(), request, response) && !CorsUtils.isPreFlightRequest(request);
        }
        if (isRead(request) && (pages.matches(request) || isHealth(request))) {
            return true;
        }
        return refuse(
                request,
                response,
                origin == null
                        ? "a page of another site may not use this path; enter the URL in the address bar"
                        : "a page of the origin " + RequestInput.quoted(origin)
                                + " may not use this node; if you trust it, add it to " + BrowserProperties.ORIGINS);
    }

    /** Ignores the scheme, because a proxy may terminate TLS. */
    private static boolean isOwn(String origin, Request request) {
        int port = request.getServerPort();
        var authority = request.getServerName() + (port == 80 || port == 443 ? "" : ":" + port);
        return origin.equalsIgnoreCase("http://" + authority) || origin.equalsIgnoreCase("https://" + authority);
    }

    /** The path must lead there both as sent and as normalized. */
    private boolean isHealth(Request request) {
        return actuator.isHealth(request)
                && ActuatorPaths.HEALTH.equals(actuator.endpointAt(request, request.getServletPath()));
    }

    private static boolean isRead(Request request) {
        return request.getMethod().equals("GET") || request.getMethod().equals("HEAD");
    }

    private boolean refuse(Request request, Response response, String detail) throws IOException {
        response.setHeader(Api.NODE, node);
        problems.write(request, response, Problem.of(ProblemType.FORBIDDEN, detail));
        return false;
    }
}
