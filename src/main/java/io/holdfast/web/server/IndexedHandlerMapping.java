package io.holdfast.web.server;

import io.holdfast.web.Api;
import io.holdfast.web.NameText;
import jakarta.servlet.http.HttpServletRequest;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.mvc.method.RequestMappingInfo;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

/**
 * Finds the operation for a request through an index by method, first path segment below the root, such as {@code POST /locks},
 * and number of segments. Spring would try the pattern of every operation; see {@code docs/internals/measurements.md}.
 * Requests with no match or an ambiguous one are left to Spring, which also reports the reason.
 */
final class IndexedHandlerMapping extends RequestMappingHandlerMapping {

    private record Operation(RequestMappingInfo mapping, HandlerMethod method) {}

    /** Before the mapping of Actuator's endpoints, which has order -100 and tries all its patterns on every request. */
    private static final int ORDER = -200;

    /** Unlike names, cache keys are not normalized: different Unicode forms of a text are different keys. */
    private static final String ENTRY_KEY = "key";

    private Map<String, List<Operation>> index = Map.of();

    @Override
    public int getOrder() {
        return ORDER;
    }

    /** Ignores the declared {@code consumes}, which is only for the OpenAPI document: JSON is accepted with any content type. */
    @Override
    protected @Nullable RequestMappingInfo getMappingForMethod(Method method, Class<?> controller) {
        var mapping = super.getMappingForMethod(method, controller);
        return mapping == null ? null : mapping.mutate().consumes().build();
    }

    @Override
    protected void handlerMethodsInitialized(Map<RequestMappingInfo, HandlerMethod> operations) {
        super.handlerMethodsInitialized(operations);
        var built = new HashMap<String, List<Operation>>();
        operations.forEach((mapping, method) -> mapping.getPatternValues()
                .forEach(pattern -> mapping.getMethodsCondition()
                        .getMethods()
                        .forEach(verb -> built.computeIfAbsent(key(verb.name(), pattern), _ -> new ArrayList<>())
                                .add(new Operation(mapping, method)))));
        index = built;
    }

    @Override
    protected @Nullable HandlerMethod lookupHandlerMethod(String path, HttpServletRequest request) throws Exception {
        var candidates = index.getOrDefault(key(request.getMethod(), path), List.of());
        Operation found = null;
        RequestMappingInfo match = null;
        for (var candidate : candidates) {
            var matching = getMatchingMapping(candidate.mapping(), request);
            if (matching == null) {
                continue;
            }
            int order = match == null ? -1 : matching.compareTo(match, request);
            if (order == 0) {
                return super.lookupHandlerMethod(path, request);
            }
            if (order < 0) {
                found = candidate;
                match = matching;
            }
        }
        if (found == null || match == null) {
            return super.lookupHandlerMethod(path, request);
        }
        request.setAttribute(BEST_MATCHING_HANDLER_ATTRIBUTE, found.method());
        handleMatch(match, path, request);
        return found.method();
    }

    /** Normalizes the names in the path here, before access checks and controllers read them. */
    @Override
    protected void handleMatch(RequestMappingInfo mapping, String path, HttpServletRequest request) {
        super.handleMatch(mapping, path, request);
        if (request.getAttribute(URI_TEMPLATE_VARIABLES_ATTRIBUTE) instanceof Map<?, ?> variables) {
            var normal = new LinkedHashMap<String, String>();
            variables.forEach((variable, value) -> normal.put(
                    variable.toString(),
                    variable.equals(ENTRY_KEY) ? value.toString() : NameText.normal(value.toString())));
            request.setAttribute(URI_TEMPLATE_VARIABLES_ATTRIBUTE, normal);
        }
    }

    private static String key(String method, String path) {
        int from = path.startsWith(Api.V1) ? Api.V1.length() : 0;
        int end = path.indexOf('/', from + 1);
        int slashes = 0;
        for (int i = end; i >= 0; i = path.indexOf('/', i + 1)) {
            slashes++;
        }
        return method + (char) ('0' + slashes) + path.substring(from, end < 0 ? path.length() : end);
    }
}
