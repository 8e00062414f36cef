package io.holdfast.web.server;

import io.holdfast.core.NearestName;
import io.holdfast.web.Api;
import io.holdfast.web.CheckedHeaders;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.routing.CoordinationMutation;
import io.holdfast.web.routing.DataGroupMutation;
import io.holdfast.web.routing.EdgeProperties;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.lang.reflect.Method;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;

/**
 * Rejects the {@link CheckedHeaders} that an operation does not declare. Ignoring a condition or a delay would do
 * something other than what was requested. An operation declares a header as it does for the API document; a declared
 * name that ends with a hyphen is a prefix.
 */
final class HeaderCheck implements HandlerInterceptor {

    /** Headers between nodes, and response headers that a client may pass on. */
    private static final Set<String> EVERYWHERE = Stream.of(Api.FORWARDED, Api.CALLER, Api.CLAIMS, Api.NODE, Api.LEADER)
            .map(HeaderCheck::lower)
            .collect(Collectors.toUnmodifiableSet());

    private static final String CACHES = Api.V1 + "/caches/";

    /** A lifetime in {@code Cache-Control}. Clients send {@code max-age=0} to bypass HTTP caches. */
    private static final Pattern LIFETIME = Pattern.compile(
            "(max-age|s-maxage|stale-while-revalidate|stale-if-error)\\s*=\\s*\"?0*[1-9]", Pattern.CASE_INSENSITIVE);

    private final Map<Method, List<String>> operations = new ConcurrentHashMap<>();
    private final InstantSource clock;

    HeaderCheck(InstantSource clock) {
        this.clock = clock;
    }

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
        if (handler instanceof HandlerMethod operation
                && request.getServletPath().startsWith(Api.V1)) {
            var declared = operations.computeIfAbsent(operation.getMethod(), _ -> declared(operation));
            request.getHeaderNames().asIterator().forEachRemaining(name -> check(request, name, declared));
        }
        return true;
    }

    private static List<String> declared(HandlerMethod operation) {
        var names = new TreeSet<String>(String.CASE_INSENSITIVE_ORDER);
        names.add(Api.ROUTING);
        AnnotatedElementUtils.findMergedRepeatableAnnotations(operation.getMethod(), Parameter.class).stream()
                .filter(parameter -> parameter.in() == ParameterIn.HEADER)
                .forEach(parameter -> names.add(parameter.name()));
        for (var argument : operation.getMethodParameters()) {
            var header = argument.getParameterAnnotation(RequestHeader.class);
            if (header != null) {
                names.add(header.name());
            }
            if (argument.getParameterType() == CoordinationMutation.class
                    || argument.getParameterType() == DataGroupMutation.class) {
                names.add(Api.IF_FENCE);
            }
        }

        return List.copyOf(names);
    }

    private void check(HttpServletRequest request, String name, List<String> declared) {
        var lower = lower(name);
        if (EVERYWHERE.contains(lower)
                || !(CheckedHeaders.isChecked(lower, request.getMethod()) || setsLifetime(request, lower))) {
            return;
        }
        if (declared.stream()
                .map(HeaderCheck::lower)
                .noneMatch(known -> known.endsWith("-") ? lower.startsWith(known) : lower.equals(known))) {
            var shown = declared.stream()
                    .map(known -> known.endsWith("-") ? known + "NAME" : known)
                    .toList();
            throw ProblemException.badRequest("this operation would ignore the header " + RequestInput.quoted(name)
                    + "; it takes " + String.join(", ", shown) + NearestName.suggestion(name, shown));
        }
        if (CheckedHeaders.isSingle(lower)
                && Set.copyOf(Collections.list(request.getHeaders(name))).size() > 1) {
            throw ProblemException.badRequest("the request has the header " + RequestInput.quoted(name)
                    + " more than once, with different values; send it once");
        }
        if (name.equalsIgnoreCase(Api.ROUTING)) {
            var unused = RequestInput.choice(Api.ROUTING, request.getHeader(name), EdgeProperties.Mode.REDIRECT);
        }
    }

    /** Whether this header on a cache write specifies an entry lifetime. */
    private boolean setsLifetime(HttpServletRequest request, String name) {
        boolean isCacheControl = name.equals("cache-control");
        if ((!isCacheControl && !name.equals("expires"))
                || CheckedHeaders.isRead(request.getMethod())
                || !request.getServletPath().startsWith(CACHES)) {
            return false;
        }
        if (isCacheControl) {
            return LIFETIME.matcher(String.join(",", Collections.list(request.getHeaders(name))))
                    .find();
        }
        try {
            return request.getDateHeader(name) > clock.millis();
        } catch (IllegalArgumentException _) {
            return false; // clients send 0 or -1 to bypass HTTP caches
        }
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
