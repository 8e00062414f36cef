package io.holdfast.web.server;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.NoRoomException;
import io.holdfast.cluster.NotLeaderException;
import io.holdfast.cluster.OutcomeUnknownException;
import io.holdfast.cluster.OverloadedException;
import io.holdfast.core.FeatureMissingException;
import io.holdfast.web.BufferedRequest;
import io.holdfast.web.CapacityProblems;
import io.holdfast.web.NameText;
import io.holdfast.web.PathPrefix;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemType;
import io.holdfast.web.StatusProblems;
import io.holdfast.web.routing.LeaderRouting;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.apache.tomcat.util.http.InvalidParameterException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ResponseEntity;
import org.springframework.web.HttpMediaTypeNotAcceptableException;
import org.springframework.web.HttpRequestMethodNotSupportedException;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.context.request.ServletWebRequest;
import org.springframework.web.context.request.WebRequest;
import org.springframework.web.servlet.mvc.method.annotation.ResponseEntityExceptionHandler;
import org.springframework.web.servlet.resource.NoResourceFoundException;
import org.springframework.web.util.DisconnectedClientHelper;
import org.springframework.web.util.WebUtils;

/** Converts exceptions from controllers and from Spring's request dispatch to problem responses. */
@RestControllerAdvice
class ProblemAdvice extends ResponseEntityExceptionHandler {

    private static final Logger LOG = LoggerFactory.getLogger(ProblemAdvice.class);

    private final LeaderRouting routing;

    ProblemAdvice(LeaderRouting routing) {
        this.routing = routing;
    }

    @ExceptionHandler
    ResponseEntity<Object> problem(ProblemException e, HttpServletRequest request) {
        return e.problem().answer(request.getRequestURI());
    }

    /** Returns null if the request was forwarded to another node and its answer has been written. */
    @ExceptionHandler
    @Nullable
    ResponseEntity<Object> cluster(ClusterException e, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        var bufferedRequest = WebUtils.getNativeRequest(request, BufferedRequest.class);
        var path = request.getRequestURI();
        return switch (e) {
            case OverloadedException overloaded ->
                CapacityProblems.overloaded(overloaded.getMessage() + "; try again shortly")
                        .answer(path);
            case NoRoomException full -> CapacityProblems.of(full).answer(path);
            case OutcomeUnknownException unknown
            when bufferedRequest != null && bufferedRequest.isAnsweredAnywhere() ->
                LeaderRouting.outcomeUnknown(bufferedRequest, String.valueOf(unknown.getMessage()))
                        .answer(path);
            case NotLeaderException _, NoLeaderException _
            when bufferedRequest != null && bufferedRequest.isAnsweredAnywhere() ->
                LeaderRouting.noLeader(String.valueOf(e.getMessage())).answer(path);
            case NotLeaderException _, NoLeaderException _
            when bufferedRequest != null -> rerouted(bufferedRequest, response, false);
            case OutcomeUnknownException _ when bufferedRequest != null -> rerouted(bufferedRequest, response, true);
            case NotLeaderException _ -> asked(request, response);
            case NoLeaderException none ->
                LeaderRouting.noLeader(String.valueOf(none.getMessage())).answer(path);
            case OutcomeUnknownException unknown ->
                Problem.of(ProblemType.OUTCOME_UNKNOWN, String.valueOf(unknown.getMessage()))
                        .answer(path);
        };
    }

    @ExceptionHandler
    ResponseEntity<Object> upgrading(FeatureMissingException e, HttpServletRequest request) {
        return Problem.of(ProblemType.UPGRADE_UNFINISHED, String.valueOf(e.getMessage()))
                .retryAfterSeconds(1)
                .answer(request.getRequestURI());
    }

    private @Nullable ResponseEntity<Object> rerouted(
            BufferedRequest bufferedRequest, HttpServletResponse response, boolean uncertain) throws IOException {
        routing.afterLoss(bufferedRequest, response, uncertain);
        return null;
    }

    private @Nullable ResponseEntity<Object> asked(HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        routing.ask(request, response);
        return null;
    }

    /** A query string that is not valid UTF-8. */
    @ExceptionHandler
    ResponseEntity<Object> unreadable(InvalidParameterException e, HttpServletRequest request) {
        return Problem.of(ProblemType.BAD_REQUEST, "the query is not percent-encoded UTF-8")
                .answer(request.getRequestURI());
    }

    @ExceptionHandler
    @Nullable
    ResponseEntity<Object> uncaught(Exception e, HttpServletRequest request) {
        if (DisconnectedClientHelper.isClientDisconnectedException(e)) {
            LOG.debug("client disconnected: {}", e.getMessage());
            return null;
        }
        LOG.error("request failed method={} path={}", request.getMethod(), request.getRequestURI(), e);
        return StatusProblems.internal().answer(request.getRequestURI());
    }

    @Override
    protected ResponseEntity<Object> handleHttpRequestMethodNotSupported(
            HttpRequestMethodNotSupportedException e, HttpHeaders headers, HttpStatusCode status, WebRequest request) {
        var methods = e.getSupportedMethods();
        var detail = e.getMethod() + " is not supported here; "
                + (methods == null ? StatusProblems.SEE_REFERENCE : "use " + String.join(" or ", methods));
        return answer(Problem.of(ProblemType.METHOD_NOT_ALLOWED, detail), headers, request);
    }

    @Override
    protected ResponseEntity<Object> handleHttpMediaTypeNotAcceptable(
            HttpMediaTypeNotAcceptableException e, HttpHeaders headers, HttpStatusCode status, WebRequest request) {
        var detail = "responses are JSON; accept application/json";
        return answer(Problem.of(ProblemType.NOT_ACCEPTABLE, detail), headers, request);
    }

    @Override
    protected ResponseEntity<Object> handleNoResourceFoundException(
            NoResourceFoundException e, HttpHeaders headers, HttpStatusCode status, WebRequest request) {
        var path = PathPrefix.strip(((ServletWebRequest) request).getRequest());
        return answer(NameText.notFound(path), headers, request);
    }

    /** All other exceptions of the framework. */
    @Override
    protected @Nullable ResponseEntity<Object> handleExceptionInternal(
            Exception e, @Nullable Object body, HttpHeaders headers, HttpStatusCode status, WebRequest request) {
        if (status.is5xxServerError()) {
            return uncaught(e, ((ServletWebRequest) request).getRequest());
        }
        return answer(StatusProblems.of(status.value()), headers, request);
    }

    private static ResponseEntity<Object> answer(Problem problem, HttpHeaders headers, WebRequest request) {
        headers.forEach((name, values) -> problem.header(name, String.join(", ", values)));
        return problem.answer(((ServletWebRequest) request).getRequest().getRequestURI());
    }
}
