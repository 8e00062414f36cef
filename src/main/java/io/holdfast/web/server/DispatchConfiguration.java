package io.holdfast.web.server;

import io.holdfast.web.json.JsonInput;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.jackson.autoconfigure.JacksonProperties;
import org.springframework.boot.jackson.autoconfigure.JsonFactoryBuilderCustomizer;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.boot.webmvc.autoconfigure.WebMvcRegistrations;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.filter.RequestContextFilter;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;
import tools.jackson.core.util.JsonRecyclerPools;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Replaces the parts of Spring's request dispatch that were expensive in profiles. */
@Configuration(proxyBeanMethods = false)
class DispatchConfiguration {

    private static final int POOLED_BUFFERS = 32;

    @Bean
    WebMvcRegistrations indexedHandlerMapping() {
        return new WebMvcRegistrations() {
            @Override
            public RequestMappingHandlerMapping getRequestMappingHandlerMapping() {
                return new IndexedHandlerMapping();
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

    /** Jackson's default pool would keep the buffers of every response that was ever written at the same time. */
    @Bean
    JsonFactoryBuilderCustomizer boundedBufferPool() {
        return builder -> builder.recyclerPool(JsonRecyclerPools.newBoundedPool(POOLED_BUFFERS));
    }

    @Bean
    FastJsonReplies fastJsonReplies(JsonMapper mapper, JacksonProperties jackson) {
        boolean indents = jackson.getSerialization().getOrDefault(SerializationFeature.INDENT_OUTPUT, false);
        return new FastJsonReplies(
                indents
                        ? mapper.rebuild()
                                .enable(SerializationFeature.INDENT_OUTPUT)
                                .build()
                        : mapper);
    }

    /** Puts our resolver and handler before Spring's, because the first that supports a type is used. */
    @Bean
    SmartInitializingSingleton fastArgumentsAndReplies(
            RequestMappingHandlerAdapter adapter, JsonInput json, FastJsonReplies replies) {
        return () -> {
            adapter.setArgumentResolvers(before(new FastArgumentResolver(json), adapter.getArgumentResolvers()));
            adapter.setReturnValueHandlers(before(replies, adapter.getReturnValueHandlers()));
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
