package io.holdfast.startup;

import java.util.HashMap;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementPortType;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** Replaces the defaults of Spring Boot that do not suit a node, and that {@code application.yaml} cannot change. */
final class BootDefaultsInitializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        var environment = context.getEnvironment();
        var defaults = new HashMap<String, Object>();
        // A management port would listen on all interfaces. Without such a port, Boot rejects this property.
        if (ManagementPortType.get(environment) == ManagementPortType.DIFFERENT) {
            defaults.put("management.server.address", "${server.address:}");
        }
        // On Kubernetes, any pod could choose its audited address with X-Forwarded-For, unless the proxies are named.
        // Boot rejects a strategy that is set under both of its names.
        if (Stream.of("server.tomcat.remoteip.internal-proxies", "server.forward-headers-strategy")
                .noneMatch(environment::containsProperty)) {
            defaults.put("server.request.header.forwarded.strategy", "none");
        }
        environment.getPropertySources().addLast(new MapPropertySource("bootDefaults", defaults));
        // Many beans check settings, answer peers or run tasks, although no other bean depends on them.
        LazyInitializationExcludeFilter ownBeans =
                (_, definition, _) -> definition instanceof AnnotatedBeanDefinition declared
                        && declared.getMetadata().getClassName().startsWith("io.holdfast.");
        context.getBeanFactory().registerSingleton("eagerBeans", ownBeans);
    }
}
