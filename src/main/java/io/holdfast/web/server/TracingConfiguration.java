package io.holdfast.web.server;

import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.tomcat.TomcatContextCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Traces requests if an endpoint is set. Otherwise no class of the tracing libraries is loaded. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(TracingProperties.class)
class TracingConfiguration {

    @Bean
    TomcatContextCustomizer tracing(TracingProperties properties, Environment environment, SslBundles bundles) {
        return context -> {
            if (!properties.endpoint().isEmpty()) {
                context.getPipeline().addValve(new TracingValve(new OtlpExport(properties, environment, bundles)));
            }
        };
    }
}
