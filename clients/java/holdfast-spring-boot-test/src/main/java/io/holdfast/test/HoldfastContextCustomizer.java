package io.holdfast.test;

import io.holdfast.client.Holdfast;
import io.holdfast.spring.HoldfastConnectionDetails;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/**
 * Connects a test's context to the shared node, and gives it a unique name prefix.
 *
 * @param owner the test class, which is part of Spring's cache key; null if classes may share the context
 */
record HoldfastContextCustomizer(@Nullable Class<?> owner) implements ContextCustomizer {

    private static final String NAME_PREFIX = "holdfast.client.name-prefix";
    private static final String QUEUE_PREFIX = "holdfast.client.queue-prefix";
    private static final String CACHE_TYPE = "spring.cache.type";
    private static final String CLIENT_FACTORY = "holdfastClientFactory";
    private static final AtomicInteger CONTEXTS = new AtomicInteger();

    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
        var environment = context.getEnvironment();
        var url = NodeProcess.sharedUrl(environment);
        var prefix = "test-" + CONTEXTS.incrementAndGet() + ".";
        var properties = new HashMap<String, Object>(Map.ofEntries(
                Map.entry("holdfast.client.nodes", url),
                Map.entry(NAME_PREFIX, prefix + environment.getProperty(NAME_PREFIX, "")),
                Map.entry(QUEUE_PREFIX, prefix + environment.getProperty(QUEUE_PREFIX, ""))));
        environment.getPropertySources().addFirst(new MapPropertySource("holdfastTest", properties));
        context.addBeanFactoryPostProcessor(beans -> {
            // The listeners that application.yaml configures may be missing from a slice, or from a list of classes.
            boolean isWhole = AutoConfigurationPackages.has(beans)
                    && environment.getProperty(EnableAutoConfiguration.ENABLED_OVERRIDE_PROPERTY, Boolean.class, true);
            properties.put("holdfast.test.partial-context", !isWhole);
            keepCaches(environment.getPropertySources());
        });

        // Unlike the property, this bean also replaces the application's key, SSL bundle and connection details.
        HoldfastConnectionDetails details = () -> List.of(url);
        var connection = new RootBeanDefinition(HoldfastConnectionDetails.class, () -> details);
        connection.setPrimary(true);
        var tester = new RootBeanDefinition(
                HoldfastTester.class,
                () -> new HoldfastTester(
                        url,
                        environment.getRequiredProperty(NAME_PREFIX),
                        environment.getRequiredProperty(QUEUE_PREFIX),
                        () -> clients(context)));
        var beans = (BeanDefinitionRegistry) context.getBeanFactory();
        beans.registerBeanDefinition("holdfastTestConnectionDetails", connection);
        beans.registerBeanDefinition("holdfastTester", tester);
    }

    /** Includes ShedLock's client, which is not a bean. */
    private static Stream<Holdfast> clients(ConfigurableApplicationContext context) {
        var beans = context.getBeanProvider(Holdfast.class).stream().toList();
        var created = context.containsBean(CLIENT_FACTORY)
                ? (List<?>) context.getBean(CLIENT_FACTORY, Supplier.class).get()
                : List.of();
        return Stream.concat(beans.stream(), created.stream().map(Holdfast.class::cast))
                .distinct();
    }

    /**
     * Overrides the {@code spring.cache.type=none} of {@code @AutoConfigureCache}. Spring Boot's own caches stay
     * disabled, because their conditions have already been evaluated.
     */
    private static void keepCaches(MutablePropertySources sources) {
        var annotations = sources.get("Annotations");
        if (annotations != null && annotations.containsProperty(CACHE_TYPE)) {
            sources.addFirst(new MapPropertySource("holdfastTestCaches", Map.of(CACHE_TYPE, "")));
        }
    }
}
