package io.holdfast.security;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.web.AccessProperties;
import io.holdfast.web.ActuatorPaths;
import io.holdfast.web.ApiPages;
import io.holdfast.web.ProblemWriter;
import java.util.List;
import java.util.Objects;
import org.apache.catalina.Engine;
import org.apache.catalina.core.StandardService;
import org.springframework.boot.actuate.autoconfigure.endpoint.web.CorsEndpointProperties;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.web.cors.CorsConfiguration;

/** Installs the {@link CrossSiteValve} on the port of the API, and on a management port. */
@ManagementContextConfiguration(proxyBeanMethods = false)
@EnableConfigurationProperties(BrowserProperties.class)
class CrossSiteConfiguration {

    @Bean
    WebServerFactoryCustomizer<TomcatServletWebServerFactory> crossSiteProtection(
            CoordinationGroup group,
            BrowserProperties properties,
            AccessProperties access,
            Environment environment,
            ApiPages pages,
            ActuatorPaths actuator,
            ProblemWriter problems) {
        var valve = new CrossSiteValve(
                group.node(),
                policy(properties, access, Binder.get(environment)),
                new PublicPages(pages, actuator),
                actuator,
                problems);
        // Adds it as soon as the engine exists, because Spring Boot puts its RemoteIpValve before the valves of the
        // factory.
        return factory -> factory.addConnectorCustomizers(connector -> ((StandardService) connector.getService())
                .addPropertyChangeListener(change -> {
                    if (change.getNewValue() instanceof Engine engine) {
                        engine.getPipeline().addValve(valve);
                    }
                }));
    }

    private static CrossSiteValve.Policy policy(
            BrowserProperties properties, AccessProperties access, Binder settings) {
        var members = settings.bind("holdfast.cluster.members", Bindable.listOf(String.class))
                .orElseGet(List::of);
        var hosts = new TrustedHosts(properties.allowedHosts(), members, TrustedHosts::machineName);
        var api = new CorsConfiguration();
        api.setAllowedOrigins(properties.allowedOrigins());
        api.addAllowedMethod(CorsConfiguration.ALL);
        api.addAllowedHeader(CorsConfiguration.ALL);
        api.addExposedHeader(CorsConfiguration.ALL);
        var actuator = settings.bindOrCreate("management.endpoints.web.cors", CorsEndpointProperties.class)
                .toCorsConfiguration();
        // A page under a stranger's name has no key.
        return new CrossSiteValve.Policy(
                access.isRequired() ? _ -> true : hosts::contains,
                api,
                Objects.requireNonNullElseGet(actuator, CorsConfiguration::new));
    }
}
