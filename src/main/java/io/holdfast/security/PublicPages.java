package io.holdfast.security;

import io.holdfast.web.ActuatorPaths;
import io.holdfast.web.ApiPages;
import io.holdfast.web.PathPrefix;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import org.springframework.security.web.util.matcher.RequestMatcher;

/** Matches the requests that need no credentials: for the web console and the documentation of the API. */
final class PublicPages implements RequestMatcher {

    private final ActuatorPaths actuator;
    private final List<String> paths;
    private final List<String> directories;

    PublicPages(ApiPages pages, ActuatorPaths actuator) {
        this.actuator = actuator;
        var yaml = pages.document() + ".yaml";
        paths = List.of("/", "/ping", "/console", "/favicon.ico", "/error", pages.swaggerUi(), pages.document(), yaml);
        directories = List.of("/console/", pages.swaggerFiles(), pages.document() + '/', yaml + '/');
    }

    /** Controllers match the path as sent, and the container normalizes it, so both forms must be public. */
    @Override
    public boolean matches(HttpServletRequest request) {
        return !actuator.isOnManagementPort(request)
                && isPublic(request, PathPrefix.strip(request))
                && isPublic(request, request.getServletPath());
    }

    private boolean isPublic(HttpServletRequest request, String path) {
        return (paths.contains(path) || directories.stream().anyMatch(path::startsWith))
                && actuator.endpointAt(request, path) == null;
    }

    /** Adds the headers that protect a page in a browser. */
    static void addHeaders(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        var page = (HttpServletResponse) response;
        page.setHeader("X-Content-Type-Options", "nosniff");
        page.setHeader("X-Frame-Options", "DENY");
        page.setHeader("Referrer-Policy", "no-referrer");
        chain.doFilter(request, response);
    }
}
