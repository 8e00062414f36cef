package io.holdfast.web.openapi;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.springframework.http.HttpHeaders;
import org.springframework.web.util.ContentCachingResponseWrapper;

/** Compresses the OpenAPI document with gzip for clients that accept it: it is large and repetitive. */
final class ApiCompression extends HttpFilter {

    private static final long serialVersionUID = 1L;

    /** Matches gzip, except with a quality of zero, which refuses it (RFC 9110, 12.4.2). */
    private static final Pattern GZIP =
            Pattern.compile("(^|,)\\s*gzip\\s*(,|$|;\\s*q=(1|0\\.0{0,2}[1-9]))", Pattern.CASE_INSENSITIVE);

    @Override
    protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        response.addHeader(HttpHeaders.VARY, HttpHeaders.ACCEPT_ENCODING);
        var accepted = request.getHeader(HttpHeaders.ACCEPT_ENCODING);
        if (accepted == null || !GZIP.matcher(accepted).find()) {
            chain.doFilter(request, response);
            return;
        }
        var whole = new ContentCachingResponseWrapper(response);
        chain.doFilter(request, whole);
        var small = new ByteArrayOutputStream();
        try (var compressing = new GZIPOutputStream(small)) {
            compressing.write(whole.getContentAsByteArray());
        }
        response.setHeader(HttpHeaders.CONTENT_ENCODING, "gzip");
        response.setContentLength(small.size());
        small.writeTo(response.getOutputStream());
    }
}
