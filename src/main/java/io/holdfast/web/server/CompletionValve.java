package io.holdfast.web.server;

import io.holdfast.cluster.RequestOutcomes;
import io.holdfast.web.routing.ProbeValve;
import jakarta.servlet.ServletException;
import java.io.IOException;
import org.apache.catalina.AccessLog;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;

/**
 * Records whether clients' requests get through the access logs, between two of these valves. One that does not blocks its
 * connection, although its response was sent. Nothing before the logs counts, because a caller can delay it or make it fail.
 */
final class CompletionValve extends ValveBase implements AccessLog {

    private static final String KIND = "completion";

    private final Runnable recording;

    private CompletionValve(Runnable recording) {
        super(true);
        this.recording = recording;
    }

    /** Its failure holds only until a request completes, because a success outweighs the failures of its kind. */
    static CompletionValve first(RequestOutcomes outcomes) {
        return new CompletionValve(
                () -> outcomes.failed(KIND, "they hang after their response, as they do if the access log blocks"));
    }

    static CompletionValve last(RequestOutcomes outcomes) {
        return new CompletionValve(() -> outcomes.served(KIND));
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        getNext().invoke(request, response);
    }

    @Override
    public void log(Request request, Response response, long nanos) {
        if (!ProbeValve.isProbe(request)) {
            recording.run();
        }
    }

    @Override
    public void setRequestAttributesEnabled(boolean isEnabled) {}

    @Override
    public boolean getRequestAttributesEnabled() {
        return false;
    }
}
