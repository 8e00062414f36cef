package io.holdfast.web.server;

import io.holdfast.web.routing.JsonInput;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.boot.webmvc.autoconfigure.WebMvcRegistrations;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.web.filter.RequestContextFilter;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;
import tools.jackson.databind.json.JsonMapper;

/** Shortens the way from a request to its controller, where the framework's own showed in profiles. */
@Configuration(proxyBeanMethods = false)
class DispatchConfiguration {

    private final IndexedHandlerMapping mapping = new IndexedHandlerMapping();
    private final DirectDispatchFilter direct = new DirectDispatchFilter();

    @Bean
    WebMvcRegistrations indexedHandlerMapping() {
        return new WebMvcRegistrations() {
            @Override
            public RequestMappingHandlerMapping getRequestMappingHandlerMapping() {
                return mapping;
            }
        };
    }

    /** Disables this filter: the request context is set where a request is dispatched, and nothing before needs one. */
    @Bean
    FilterRegistrationBean<RequestContextFilter> noRequestContextFilter() {
        var registration = new FilterRegistrationBean<>(new RequestContextFilter());
        registration.setEnabled(false);
        return registration;
    }

    /** The last filter, since it stands in for the servlet. */
    @Bean
    FilterRegistrationBean<DirectDispatchFilter> directDispatchFilter() {
        var registration = new FilterRegistrationBean<>(direct);
        registration.setOrder(Ordered.LOWEST_PRECEDENCE);
        return registration;
    }

    /** Puts our resolver and handler before Spring's, because the first that supports a type is used. */
    @Bean
    SmartInitializingSingleton fastArgumentsAndReplies(
            RequestMappingHandlerAdapter adapter,
            @Qualifier("handlerExceptionResolver") HandlerExceptionResolver failures,
            JsonMapper mapper,
            JsonInput json) {
        return () -> {
            var resolvers = before(new FastArgumentResolver(json), adapter.getArgumentResolvers());
            var replies = new FastJsonReplies(mapper);
            adapter.setArgumentResolvers(resolvers);
            adapter.setReturnValueHandlers(before(replies, adapter.getReturnValueHandlers()));

            var calls = new HashMap<Method, ControllerCall>();
            for (var operation : mapping.getHandlerMethods().values()) {
                var call = ControllerCall.of(operation, resolvers, replies);
                if (call != null) {
                    calls.put(operation.getMethod(), call);
                }
            }
            direct.use(new DirectDispatchFilter.Routes(mapping, calls, failures));
        };
    }

    private static <T> List<T> before(T first, @Nullable List<T> others) {
        var all = new ArrayList<T>();
        all.add(first);
        if (others != null) {
            all.addAll(others);
        }
        return all;
    }
}
