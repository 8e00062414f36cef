package io.holdfast.web.server;

import io.holdfast.web.BufferedRequest;
import io.holdfast.web.RefusalException;
import io.holdfast.web.RequestMemory;
import io.holdfast.web.json.ResponseContent;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.context.request.ServletWebRequest;
import org.springframework.web.method.support.HandlerMethodReturnValueHandler;
import org.springframework.web.method.support.ModelAndViewContainer;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes the results of this application's controllers as JSON with a Content-Length. Skips Spring's content negotiation:
 * clients that do not accept JSON were rejected when the request was mapped. Byte arrays are sent unchanged, with the content
 * type of the response.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class FastJsonReplies implements HandlerMethodReturnValueHandler, HandlerExceptionResolver {

    private static final String OURS = "io.holdfast.";

    private static final int UNCHARGED_BYTES_MAX = 8 * 1_024;

    /** The heap of the objects that a response shows, for each byte of their JSON. */
    private static final int OBJECT_BYTES_PER_BYTE = 2;

    private final JsonMapper mapper;

    FastJsonReplies(JsonMapper mapper) {
        this.mapper = mapper;
    }

    @Override
    public boolean supportsReturnType(MethodParameter type) {
        return type.getContainingClass().getName().startsWith(OURS)
                && (type.getParameterType() == ResponseEntity.class
                        || type.getParameterType().isRecord());
    }

    @Override
    public void handleReturnValue(
            @Nullable Object value, MethodParameter type, ModelAndViewContainer container, NativeWebRequest request)
            throws IOException {
        container.setRequestHandled(true);
        reply(value, request);
    }

    /** Writes a refusal as if the controller had returned it. */
    @Override
    public @Nullable ModelAndView resolveException(
            HttpServletRequest request, HttpServletResponse response, @Nullable Object handler, Exception e) {
        if (!(e instanceof RefusalException refusal)) {
            return null;
        }
        try {
            reply(refusal.problem().answer(request.getRequestURI()), new ServletWebRequest(request, response));
        } catch (IOException _) {
            // The client has disconnected.
        }
        return new ModelAndView();
    }

    void reply(@Nullable Object value, NativeWebRequest request) throws IOException {
        var response = request.getNativeResponse(HttpServletResponse.class);
        if (value == null || response == null) {
            return;
        }
        var content = switch (value instanceof ResponseEntity<?> entity ? entity.getBody() : value) {
            case null -> null;
            case byte[] raw -> ResponseContent.of(raw);
            case ResponseContent encoded -> charged(encoded, request);
            case Object body -> charged(ResponseContent.json(mapper, body), request);
        };
        if (value instanceof ResponseEntity<?> entity) {
            response.setStatus(entity.getStatusCode().value());
            entity.getHeaders().forEach((name, values) -> values.forEach(one -> response.addHeader(name, one)));
        }
        if (content != null) {
            if (response.getContentType() == null) {
                response.setContentType(MediaType.APPLICATION_JSON_VALUE);
            }
            content.writeTo(response);
        }
    }

    /**
     * Reserves the memory that a slow client makes a read retain. A mutation has been applied and cannot be refused any
     * more; its response is in proportion to its body.
     */
    private static ResponseContent charged(ResponseContent content, NativeWebRequest request) {
        if (content.length() > UNCHARGED_BYTES_MAX && request.getNativeRequest(BufferedRequest.class) == null) {
            RequestMemory.current().reserveAtLeast(OBJECT_BYTES_PER_BYTE * content.length());
        }
        return content;
    }
}
