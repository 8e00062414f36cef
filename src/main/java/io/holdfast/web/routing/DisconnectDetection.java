package io.holdfast.web.routing;

import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.apache.coyote.Adapter;
import org.apache.coyote.Processor;
import org.apache.coyote.http11.AbstractHttp11Protocol;
import org.apache.coyote.http11.Http11NioProtocol;
import org.apache.coyote.http11.Http11Processor;
import org.apache.tomcat.util.net.AbstractEndpoint.Handler.SocketState;
import org.apache.tomcat.util.net.SocketWrapperBase;

/**
 * Tomcat's HTTP/1.1 protocol, extended so that a request can tell whether its client is still connected. A servlet container
 * reads a connection only before and after a request, so it notices a disconnect when the answer is written, or one answer
 * later. A request that waits for minutes before it is granted something has to know earlier.
 *
 * <p>Tomcat instantiates this class by its name.
 */
public final class DisconnectDetection extends Http11NioProtocol {

    private static final String CONNECTION = DisconnectDetection.class.getName();

    /**
     * An index into the notes that Tomcat keeps on a request, out of those left to applications; Tomcat uses the second itself.
     */
    private static final int NOTE = 20;

    public DisconnectDetection() {
        super(new PromptlyClosingEndpoint());
    }

    @Override
    protected Processor createProcessor() {
        return new Noting(this, getAdapter());
    }

    /** Stores the connection in a note on each of its requests. */
    private static final class Noting extends Http11Processor {

        private Noting(AbstractHttp11Protocol<?> protocol, Adapter adapter) {
            super(protocol, adapter);
        }

        @Override
        public SocketState service(SocketWrapperBase<?> connection) throws IOException {
            request.setNote(NOTE, connection);
            return super.service(connection);
        }
    }

    /** Copies the connection from the note to a request attribute, where {@link #isClientThere} finds it. */
    public static final class Showing extends ValveBase {

        public Showing() {
            super(true);
        }

        @Override
        public void invoke(Request request, Response response) throws IOException, ServletException {
            request.setAttribute(CONNECTION, request.getCoyoteRequest().getNote(NOTE));
            getNext().invoke(request, response);
        }
    }

    /**
     * Whether the client is still connected and has not cancelled the request (HTTP/2), as far as this node knows. Call it from
     * the thread that handles the request, after the body was read.
     */
    public static boolean isClientThere(HttpServletRequest request) {
        // HTTP/2: Tomcat reads the connection all the time, and sets this attribute on requests that were cancelled.
        if (request.getAttribute(RequestDispatcher.ERROR_EXCEPTION) != null) {
            return false;
        }
        if (!(request.getAttribute(CONNECTION) instanceof SocketWrapperBase<?> connection)) {
            return true;
        }
        try {
            // Bytes that this reads are kept for the next request; a closed connection throws.
            var unused = connection.isReadyForRead();
            return !connection.isClosed();
        } catch (IOException _) {
            return false;
        }
    }
}
