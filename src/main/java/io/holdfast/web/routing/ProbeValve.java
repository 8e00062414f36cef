package io.holdfast.web.routing;

import io.holdfast.web.Api;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.jspecify.annotations.Nullable;

/**
 * Answers a {@link ForwardingProbe}. A valve runs before all filters, so probes stay out of the request metrics, the limits
 * and the audit trail. The response tells an unknown caller nothing but the node's name, which every response has.
 */
public final class ProbeValve extends ValveBase {

    /** In a request, whether to close the connection. In a response, why the signature was rejected. */
    static final String HEADER = "Holdfast-Probe";

    static final String CLOSE = "close";
    static final ForwardSignature.Sealed REQUEST = new ForwardSignature.Sealed("GET", "/ping", "", new byte[0]);

    /** The default of {@code server.tomcat.accesslog.condition-unless}. */
    private static final String UNLOGGED = "holdfast.probe";

    private final String node;
    private final @Nullable ForwardSignature signature;

    public ProbeValve(String node, @Nullable ForwardSignature signature) {
        super(true);
        this.node = node;
        this.signature = signature;
    }

    /** Whether this valve has answered the request. */
    public static boolean isProbe(Request request) {
        return request.getAttribute(UNLOGGED) != null;
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        if (!REQUEST.target().equals(request.getServletPath()) || request.getHeader(HEADER) == null) {
            getNext().invoke(request, response);
            return;
        }
        request.setAttribute(UNLOGGED, true);
        response.setHeader(Api.NODE, node);
        response.setStatus(HttpServletResponse.SC_NO_CONTENT);
        if (CLOSE.equals(request.getHeader(HEADER))) {
            response.setHeader("Connection", "close");
        }
        var signed = request.getHeader(Api.CALLER);
        var rejection = signature == null || signed == null ? null : signature.rejection(signed, REQUEST);
        if (rejection != null) {
            response.setHeader(HEADER, rejection);
        }
    }
}
