package io.holdfast.web.server;

import io.holdfast.web.load.LoadLimit;
import jakarta.servlet.ServletException;
import java.io.IOException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.apache.coyote.ActionCode;

/**
 * Closes the connection of a rejected request at once if memory is short. Otherwise Tomcat keeps the request's thread
 * and buffers until the rest of its body has arrived.
 */
final class UnreadBodyValve extends ValveBase {

    private final LoadLimit loadLimit;

    UnreadBodyValve(LoadLimit loadLimit) {
        super(true);
        this.loadLimit = loadLimit;
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        getNext().invoke(request, response);
        if (loadLimit.shedsConnections() && !request.isFinished()) {
            request.getCoyoteRequest().action(ActionCode.DISABLE_SWALLOW_INPUT, null);
        }
    }
}
