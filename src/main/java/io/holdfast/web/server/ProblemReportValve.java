package io.holdfast.web.server;

import io.holdfast.web.Api;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemType;
import io.holdfast.web.RequestInput;
import io.holdfast.web.StatusProblems;
import io.holdfast.web.routing.LeaderRouting;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ErrorReportValve;
import org.apache.coyote.AbstractProtocol;
import org.apache.coyote.ActionCode;
import org.apache.coyote.http11.Http11InputBuffer;
import org.apache.tomcat.util.res.StringManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import tools.jackson.databind.json.JsonMapper;

/** Writes a problem for requests that Tomcat rejects before any filter runs, such as invalid HTTP. */
final class ProblemReportValve extends ErrorReportValve {

    private static final Logger LOG = LoggerFactory.getLogger(ProblemReportValve.class);

    private final String node;
    private final JsonMapper mapper;

    ProblemReportValve(String node, JsonMapper mapper) {
        this.node = node;
        this.mapper = mapper;
    }

    @Override
    protected void report(Request request, Response response, @Nullable Throwable failure) {
        if (response.getStatus() < 400 || response.getContentWritten() > 0 || !response.setErrorReported()) {
            return;
        }
        var possible = new AtomicBoolean();
        response.getCoyoteResponse().action(ActionCode.IS_IO_ALLOWED, possible);
        if (!possible.get()) {
            return;
        }
        var problem = isUnread(request)
                ? LeaderRouting.noLeader("this node is stopping")
                : problem(
                        request,
                        hasOversizedHeaders(request, failure)
                                ? HttpStatus.REQUEST_HEADER_FIELDS_TOO_LARGE.value()
                                : response.getStatus());
        var path = request.getRequestURI();
        var answer = problem.answer(path == null ? "" : path);
        response.setStatus(answer.getStatusCode().value());
        answer.getHeaders().forEach((name, values) -> values.forEach(value -> response.setHeader(name, value)));
        response.setHeader(Api.NODE, node);
        byte[] body = mapper.writeValueAsBytes(answer.getBody());
        try {
            response.getOutputStream().write(body);
            response.finishResponse();
        } catch (IOException | IllegalStateException e) {
            LOG.debug("the error response could not be sent: {}", e.getMessage());
        }
    }

    /**
     * Whether Tomcat was paused after reading the request line. It then skips the headers, finds no {@code Host}, and
     * returns 400 for a possibly valid request that was never processed.
     */
    private static boolean isUnread(Request request) {
        return request.getConnector().getProtocolHandler() instanceof AbstractProtocol<?> protocol
                && protocol.isPaused()
                && request.getCoyoteRequest().getMimeHeaders().size() == 0;
    }

    /** Tomcat reports this as 400, and identifies it only by a localized message. */
    private static boolean hasOversizedHeaders(Request request, @Nullable Throwable failure) {
        var message = StringManager.getManager(Http11InputBuffer.class).getString("iib.requestheadertoolarge.error");
        boolean hasRequestLine = request.getRequestURI() != null;
        return hasRequestLine && failure != null && message.equals(failure.getMessage());
    }

    private static Problem problem(Request request, int status) {
        var host = request.getHeader(HttpHeaders.HOST);
        return status == HttpServletResponse.SC_BAD_REQUEST && host != null && !isHost(host)
                ? Problem.of(
                        ProblemType.BAD_REQUEST,
                        "the header Host must be a host name without underscores, or an address, not "
                                + RequestInput.quoted(host) + "; let the proxy pass on the Host of its client")
                : StatusProblems.of(status);
    }

    private static boolean isHost(String text) {
        try {
            var unused = org.apache.tomcat.util.http.parser.Host.parse(text);
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }
}
