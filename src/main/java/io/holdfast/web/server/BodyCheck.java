package io.holdfast.web.server;

import io.holdfast.web.Api;
import io.holdfast.web.BufferedRequest;
import io.holdfast.web.ProblemException;
import io.holdfast.web.QueryParameter;
import io.holdfast.web.RequestInput;
import io.holdfast.web.json.JsonInput;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;

/**
 * Rejects a body that an operation would not read. Ignoring it could do more than was asked, such as clear a whole
 * cache instead of one tag. An empty body and {@code {}} are accepted everywhere.
 */
final class BodyCheck implements HandlerInterceptor {

    /** Enough bytes to distinguish an empty body from one with fields. */
    private static final int READ_BYTES_MAX = 4_096;

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler)
            throws IOException {
        if (handler instanceof HandlerMethod operation
                && hasBody(request)
                && request.getServletPath().startsWith(Api.V1)
                && !readsBody(operation)) {
            byte[] body = request.getInputStream().readNBytes(READ_BYTES_MAX);
            if (!JsonInput.isEmpty(body)) {
                throw ProblemException.badRequest(refusal(operation, body));
            }
        }
        return true;
    }

    private static boolean hasBody(HttpServletRequest request) {
        return request.getContentLengthLong() > 0
                || request.getHeader(HttpHeaders.TRANSFER_ENCODING) != null
                || (request instanceof BufferedRequest buffered && buffered.body().length > 0);
    }

    private static boolean readsBody(HandlerMethod operation) {
        return operation.hasMethodAnnotation(io.swagger.v3.oas.annotations.parameters.RequestBody.class)
                || Arrays.stream(operation.getMethodParameters())
                        .anyMatch(argument -> argument.hasParameterAnnotation(RequestBody.class));
    }

    private static String refusal(HandlerMethod operation, byte[] body) {
        var member = firstMember(body);
        if (member == null) {
            return "this operation takes no body; send none, or {}";
        }
        boolean isParameter = Arrays.stream(operation.getMethodParameters())
                .flatMap(argument -> QueryParameter.of(argument).stream())
                .anyMatch(parameter -> parameter.isNamed(member));
        return "there is no field " + RequestInput.quoted(member) + " here; "
                + (isParameter
                        ? "it is a query parameter: ?" + member + "=..."
                        : "this operation takes no body; send none, or {}");
    }

    private static @Nullable String firstMember(byte[] body) {
        try (var json = JsonMapper.shared().createParser(body)) {
            return json.nextToken() == JsonToken.START_OBJECT ? json.nextName() : null;
        } catch (JacksonException _) {
            return null;
        }
    }
}
