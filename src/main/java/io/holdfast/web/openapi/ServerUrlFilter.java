package io.holdfast.web.openapi;

import io.holdfast.web.PathPrefix;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.springframework.web.util.ContentCachingResponseWrapper;

/** Names the {@link PathPrefix} as the server in the OpenAPI document, which is generated once for all requests. */
final class ServerUrlFilter extends HttpFilter {

    private static final long serialVersionUID = 1L;

    private static final String SERVER = "\"servers\":[{\"url\":\"";

    @Override
    protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        var prefix = PathPrefix.of(request);
        if (prefix.isEmpty()) {
            chain.doFilter(request, response);
            return;
        }
        var whole = new ContentCachingResponseWrapper(response);
        chain.doFilter(request, whole);
        byte[] document = new String(whole.getContentAsByteArray(), StandardCharsets.UTF_8)
                .replace(SERVER + '/', SERVER + prefix)
                .getBytes(StandardCharsets.UTF_8);
        response.setContentLength(document.length);
        response.getOutputStream().write(document);
    }
}
