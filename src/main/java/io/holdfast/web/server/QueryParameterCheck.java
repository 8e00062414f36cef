package io.holdfast.web.server;

import io.holdfast.core.NearestName;
import io.holdfast.web.Api;
import io.holdfast.web.JsonMembers;
import io.holdfast.web.ProblemException;
import io.holdfast.web.QueryParameter;
import io.holdfast.web.RequestInput;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.springframework.core.MethodParameter;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;

/**
 * Rejects unknown query parameters. Ignoring a misspelled one could do something other than what was requested: purge
 * everything, pause indefinitely, or write an entry that never expires.
 */
final class QueryParameterCheck implements HandlerInterceptor {

    /** Added by clients to bypass HTTP caches, with an arbitrary number. */
    private static final String CACHE_BUSTER = "_";

    /** @param members the fields of the JSON body, for a hint when a field was sent as a parameter */
    private record Known(List<QueryParameter> parameters, List<String> members) {

        private static Known of(HandlerMethod operation) {
            var arguments = Arrays.asList(operation.getMethodParameters());
            return new Known(
                    arguments.stream()
                            .flatMap(argument -> QueryParameter.of(argument).stream())
                            .toList(),
                    arguments.stream()
                            .filter(argument -> argument.hasParameterAnnotation(RequestBody.class))
                            .map(MethodParameter::getParameterType)
                            .filter(Class::isRecord)
                            .flatMap(JsonMembers::of)
                            .toList());
        }
    }

    private final Map<Method, Known> operations = new ConcurrentHashMap<>();

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
        if (request.getQueryString() != null
                && handler instanceof HandlerMethod operation
                && request.getServletPath().startsWith(Api.V1)) {
            check(
                    request.getParameterMap(),
                    operations.computeIfAbsent(operation.getMethod(), _ -> Known.of(operation)));
        }
        return true;
    }

    private static void check(Map<String, String[]> given, Known known) {
        given.forEach((name, values) -> {
            if (known.parameters().stream().noneMatch(parameter -> parameter.isNamed(name))
                    && !name.equals(CACHE_BUSTER)) {
                throw ProblemException.badRequest(unknown(name, known));
            }
            if (Arrays.stream(values).distinct().count() > 1) {
                throw ProblemException.badRequest("the query has " + RequestInput.quoted(name)
                        + " more than once, with different values; send it once");
            }
        });
    }

    private static String unknown(String name, Known known) {
        var refused = "there is no query parameter " + RequestInput.quoted(name) + " here; ";
        if (known.members().contains(name)) {
            return refused + "it is a member of the JSON body: {\"" + name + "\": ...}";
        }
        return refused
                + (known.parameters().isEmpty()
                        ? "this operation takes none"
                        : "this operation takes "
                                + known.parameters().stream()
                                        .map(QueryParameter::shown)
                                        .sorted()
                                        .collect(Collectors.joining(", "))
                                + NearestName.suggestion(
                                        name,
                                        known.parameters().stream()
                                                .map(QueryParameter::shown)
                                                .toList()));
    }
}
