package io.holdfast.web.server;

import io.holdfast.cluster.RequestOutcomes;
import io.holdfast.web.routing.ProbeValve;
import jakarta.servlet.ServletException;
import java.io.IOException;
import org.apache.catalina.AccessLog;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.springframework.http.HttpStatus;
import org.springframework.web.servlet.HandlerMapping;

/**
 * Records the outcomes of clients' requests. It is the last access log, and thus the last code that a request runs: one that
 * does not get there blocks its connection, although its response was sent.
 */
final class CompletionValve extends ValveBase implements AccessLog {

    private static final String ANY_REQUEST = "completion";

    private final RequestOutcomes outcomes;

    CompletionValve(RequestOutcomes outcomes) {
        super(true);
        this.outcomes = outcomes;
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        getNext().invoke(request, response);
        if (!ProbeValve.isProbe(request)) {
            // Holds only until a request completes, because a success outweighs the failures of its kind.
            outcomes.failed(ANY_REQUEST, "they hang after their response, as they do if the access log blocks");
        }
    }

    @Override
    public void log(Request request, Response response, long nanos) {
        if (ProbeValve.isProbe(request)) {
            return;
        }
        outcomes.served(ANY_REQUEST);
        if (request.getAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE) instanceof String route) {
            if (response.getStatus() == HttpStatus.INTERNAL_SERVER_ERROR.value()) {
                outcomes.failed(route, "those for " + route + " get the status 500");
            } else if (response.getStatus() < HttpStatus.BAD_REQUEST.value()) {
                outcomes.served(route);
            }
        }
    }

    @Override
    public void setRequestAttributesEnabled(boolean isEnabled) {}

    @Override
    public boolean getRequestAttributesEnabled() {
        return false;
    }
}
