package io.holdfast.web.routing;

import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.apache.tomcat.util.net.SocketWrapperBase;

/**
 * Lets a request tell whether its client is still connected. A servlet container reads a connection only before and after a
 * request, so it notices a disconnect when the response is written, or one response later. A request that waits for minutes before
 * it is granted something has to know earlier.
 */
public final class DisconnectDetection {

    private static final String CONNECTION = DisconnectDetection.class.getName();
    private static final String CONDITION = CONNECTION + ".condition";

    /**
     * The index of a Tomcat request note, from the range reserved for applications. Tomcat itself uses the second
     * index of that range.
     */
    private static final int NOTE = 20;

    private DisconnectDetection() {}

    /** Stores the connection in a note on its request. */
    public static void note(org.apache.coyote.Request request, SocketWrapperBase<?> connection) {
        request.setNote(NOTE, connection);
    }

    /** Copies the connection from the note to a request attribute, where {@link #isClientThere} finds it. */
    public static final class ConnectionValve extends ValveBase {

        public ConnectionValve() {
            super(true);
        }

        @Override
        public void invoke(Request request, Response response) throws IOException, ServletException {
            request.setAttribute(CONNECTION, request.getCoyoteRequest().getNote(NOTE));
            getNext().invoke(request, response);
        }
    }

    /** Makes the client count as disconnected once the condition is false, for example when its key is revoked. */
    public static void disconnectUnless(HttpServletRequest request, BooleanSupplier condition) {
        request.setAttribute(CONDITION, condition);
    }

    /**
     * Whether the client is still connected and has not cancelled the request (HTTP/2), as far as this node knows. Call it from
     * the thread that handles the request, after the body was read.
     */
    public static boolean isClientThere(HttpServletRequest request) {
        if (request.getAttribute(CONDITION) instanceof BooleanSupplier condition && !condition.getAsBoolean()) {
            return false;
        }
        return isConnectionOpen(request);
    }

    /** Like {@link #isClientThere}, but ignores the condition of {@link #disconnectUnless}. */
    static boolean isConnectionOpen(HttpServletRequest request) {
        // HTTP/2: Tomcat reads the connection all the time, and sets this attribute on requests that were cancelled.
        if (request.getAttribute(RequestDispatcher.ERROR_EXCEPTION) != null) {
            return false;
        }
        if (!(request.getAttribute(CONNECTION) instanceof SocketWrapperBase<?> connection)) {
            return true;
        }
        try {
            // Reading zero bytes fills Tomcat's buffer, which the next request uses, or reports the end of input.
            boolean hasEnded = connection.getSocketBufferHandler().isReadBufferEmpty()
                    && connection.read(false, new byte[0], 0, 0) < 0;
            return !hasEnded && !connection.isClosed();
        } catch (IOException _) {
            return false;
        }
    }
}
