package io.holdfast.web.server;

import io.holdfast.web.routing.CoordinationMutationArgumentResolver;
import io.holdfast.web.routing.DataGroupMutationArgumentResolver;
import jakarta.servlet.ServletException;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.method.support.HandlerMethodArgumentResolver;
import org.springframework.web.servlet.mvc.method.annotation.ServletRequestMethodArgumentResolver;
import org.springframework.web.servlet.mvc.method.annotation.ServletResponseMethodArgumentResolver;

/**
 * A controller method with what reads its arguments and writes its result, chosen once and not for each request.
 *
 * @param resolvers one for each parameter
 */
record ControllerCall(HandlerMethod operation, List<HandlerMethodArgumentResolver> resolvers, FastJsonReplies replies) {

    /** The resolvers that need neither a data binder nor a model. */
    private static final Set<Class<?>> SELF_CONTAINED = Set.of(
            FastArgumentResolver.class,
            CoordinationMutationArgumentResolver.class,
            DataGroupMutationArgumentResolver.class,
            ServletRequestMethodArgumentResolver.class,
            ServletResponseMethodArgumentResolver.class);

    /**
     * @param candidates all resolvers, in the order in which Spring tries them
     * @return null if an argument or the result needs more of the framework
     */
    static @Nullable ControllerCall of(
            HandlerMethod operation, List<HandlerMethodArgumentResolver> candidates, FastJsonReplies replies) {
        if (!replies.supportsReturnType(operation.getReturnType()) || operation.shouldValidateArguments()) {
            return null;
        }
        var resolvers = new ArrayList<HandlerMethodArgumentResolver>();
        for (var parameter : operation.getMethodParameters()) {
            parameter.initParameterNameDiscovery(new DefaultParameterNameDiscoverer());
            var resolver = candidates.stream()
                    .filter(candidate -> candidate.supportsParameter(parameter))
                    .findFirst()
                    .filter(first -> SELF_CONTAINED.contains(first.getClass()));
            if (resolver.isEmpty()) {
                return null;
            }
            resolvers.add(resolver.get());
        }
        operation.getMethod().setAccessible(true);
        return new ControllerCall(operation.createWithResolvedBean(), List.copyOf(resolvers), replies);
    }

    /** Calls the method and writes its result; throws what the method throws. */
    void answer(NativeWebRequest exchange) throws Exception {
        var parameters = operation.getMethodParameters();
        var arguments = new @Nullable Object[parameters.length];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = resolvers.get(i).resolveArgument(parameters[i], null, exchange, null);
        }
        try {
            replies.reply(operation.getMethod().invoke(operation.getBean(), arguments), exchange);
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof Exception thrown ? thrown : new ServletException(e.getCause());
        }
    }
}
