package io.holdfast.web.openapi;

import io.holdfast.web.ApiPages;
import io.holdfast.web.SessionResources;
import io.holdfast.web.routing.AnyNodeCollection;
import io.holdfast.web.routing.CoordinationMutation;
import io.holdfast.web.routing.DataGroupMutation;
import io.swagger.v3.oas.models.responses.ApiResponses;
import java.util.List;
import org.springdoc.core.customizers.OpenApiCustomizer;
import org.springdoc.core.customizers.OperationCustomizer;
import org.springdoc.core.utils.SpringDocUtils;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.web.servlet.LocaleResolver;
import org.springframework.web.servlet.handler.MappedInterceptor;
import org.springframework.web.servlet.i18n.FixedLocaleResolver;

/** Configures the OpenAPI document and Swagger UI. */
@Configuration(proxyBeanMethods = false)
class ApiConfiguration {

    static {
        SpringDocUtils.getConfig().addRequestWrapperToIgnore(CoordinationMutation.class, DataGroupMutation.class);
    }

    @Bean
    OpenApiCustomizer apiDocument(
            ApiOrder order,
            ApiOperations operations,
            List<SessionResources> contents,
            List<AnyNodeCollection> anyNodeCollections) {
        return new OpenApiCustomization(order, operations, contents, anyNodeCollections);
    }

    /** Discards the responses that springdoc derives, and with them their schemas; {@link OpenApiCustomization} adds its own. */
    @Bean
    OperationCustomizer withoutDerivedResponses() {
        return (operation, handler) -> handler.getBeanType().getName().startsWith("io.holdfast.")
                ? operation.responses(new ApiResponses())
                : operation;
    }

    @Bean
    MappedInterceptor packagedDocument(ApiPages pages, Environment environment) {
        return new MappedInterceptor(new String[] {pages.document()}, new PackagedDocument(environment));
    }

    @Bean
    FilterRegistrationBean<ApiCompression> apiCompression(ApiPages pages) {
        var compression = new FilterRegistrationBean<>(new ApiCompression());
        compression.addUrlPatterns(pages.document());
        compression.setOrder(Ordered.LOWEST_PRECEDENCE - 1);
        return compression;
    }

    @Bean
    FilterRegistrationBean<ServerUrlFilter> serverUrlFilter(ApiPages pages) {
        var filter = new FilterRegistrationBean<>(new ServerUrlFilter());
        filter.addUrlPatterns(pages.document(), pages.document() + ".yaml");
        return filter;
    }

    /** Otherwise springdoc generates and keeps a copy of the document for each {@code Accept-Language}. */
    @Bean
    LocaleResolver localeResolver() {
        return new FixedLocaleResolver();
    }
}
