package io.holdfast.web.server;

import io.holdfast.web.BufferedRequest;
import io.holdfast.web.QueryParameter;
import io.holdfast.web.json.JsonInput;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.core.MethodParameter;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.support.WebDataBinderFactory;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.method.support.HandlerMethodArgumentResolver;
import org.springframework.web.method.support.ModelAndViewContainer;
import org.springframework.web.servlet.HandlerMapping;
import tools.jackson.databind.ObjectReader;

/**
 * Resolves controller arguments from the path, the query and JSON bodies, with the same parsing for all operations. Spring
 * would create a data binder for each argument, which took a fifth of the CPU time of a small request.
 */
final class FastArgumentResolver implements HandlerMethodArgumentResolver {

    /** The part of the request that an argument is read from. */
    private sealed interface Source {

        record Path(String name) implements Source {}

        record Query(QueryParameter parameter) implements Source {}

        /** Several query parameters, combined in a record. */
        record Queries(Constructor<?> constructor, List<QueryParameter> parameters) implements Source {}

        /** @param required whether an empty body is read as {@code {}}; else the argument is null */
        record Body(ObjectReader reader, boolean required) implements Source {}
    }

    private static final Set<Class<?>> READ =
            Set.of(String.class, Integer.class, int.class, Boolean.class, boolean.class);

    private final JsonInput json;
    private final ConcurrentMap<MethodParameter, Source> sources = new ConcurrentHashMap<>();

    FastArgumentResolver(JsonInput json) {
        this.json = json;
    }

    @Override
    public boolean supportsParameter(MethodParameter parameter) {
        var type = parameter.getParameterType();
        if (parameter.hasParameterAnnotation(RequestBody.class)) {
            // Actuator's endpoints also take a map, but their requests are not buffered.
            boolean isOfApi = parameter.getDeclaringClass().isAnnotationPresent(RestController.class);
            return type.isRecord() || (type == Map.class && isOfApi);
        }
        if (parameter.hasParameterAnnotation(RequestParam.class)) {
            return READ.contains(type);
        }
        return QueryParameter.isRecord(parameter)
                || (type == String.class && parameter.hasParameterAnnotation(PathVariable.class));
    }

    private static <A extends java.lang.annotation.Annotation> A annotation(MethodParameter parameter, Class<A> type) {
        return Objects.requireNonNull(parameter.getParameterAnnotation(type));
    }

    @Override
    public @Nullable Object resolveArgument(
            MethodParameter parameter,
            @Nullable ModelAndViewContainer container,
            NativeWebRequest request,
            @Nullable WebDataBinderFactory binders) {
        return switch (sources.computeIfAbsent(parameter, this::source)) {
            case Source.Path(var name) -> path(request, name);
            case Source.Query(var query) -> query.read(request);
            case Source.Queries(var constructor, var queries) ->
                BeanUtils.instantiateClass(
                        constructor,
                        queries.stream().map(query -> query.read(request)).toArray());
            case Source.Body(var reader, boolean required) -> body(request, reader, required);
        };
    }

    private Source source(MethodParameter parameter) {
        var type = parameter.getParameterType();
        if (parameter.hasParameterAnnotation(RequestBody.class)) {
            return new Source.Body(
                    json.readerFor(type),
                    annotation(parameter, RequestBody.class).required());
        }
        if (parameter.hasParameterAnnotation(PathVariable.class)) {
            var given = annotation(parameter, PathVariable.class).name();
            return new Source.Path(given.isEmpty() ? Objects.requireNonNull(parameter.getParameterName()) : given);
        }
        var queries = QueryParameter.of(parameter);
        return parameter.hasParameterAnnotation(RequestParam.class)
                ? new Source.Query(queries.getFirst())
                : new Source.Queries(BeanUtils.getResolvableConstructor(type), queries);
    }

    private static @Nullable Object path(NativeWebRequest request, String name) {
        return request.getAttribute(HandlerMapping.URI_TEMPLATE_VARIABLES_ATTRIBUTE, RequestAttributes.SCOPE_REQUEST)
                        instanceof Map<?, ?> variables
                ? variables.get(name)
                : null;
    }

    private @Nullable Object body(NativeWebRequest request, ObjectReader reader, boolean required) {
        var bufferedRequest = request.getNativeRequest(BufferedRequest.class);
        if (bufferedRequest == null) {
            throw new IllegalStateException("the request body was not buffered by the routing filter");
        }
        return required ? json.read(bufferedRequest, reader) : json.readIfSent(bufferedRequest, reader);
    }
}
