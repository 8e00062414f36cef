package io.holdfast.web;

import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.util.List;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.jspecify.annotations.Nullable;

/** Preserves the headers of a reverse proxy, which Spring Boot's handling of forwarded headers removes from a request. */
public final class ProxyHeaders extends ValveBase {

    static final String PREFIX = "X-Forwarded-Prefix";
    private static final String FOR = "X-Forwarded-For";
    private static final String FORWARDED = "Forwarded";
    private static final List<String> PRESERVED = List.of(PREFIX, FOR, FORWARDED);

    public ProxyHeaders() {
        super(true);
    }

    /** Whether the request came through a proxy. */
    public static boolean isProxied(HttpServletRequest request) {
        return get(request, FOR) != null || get(request, FORWARDED) != null;
    }

    static @Nullable String get(HttpServletRequest request, String name) {
        return request.getAttribute(name) instanceof String preserved ? preserved : request.getHeader(name);
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        for (var name : PRESERVED) {
            var value = request.getHeader(name);
            if (value != null) {
                request.setAttribute(name, value);
            }
        }
        getNext().invoke(request, response);
    }
}
