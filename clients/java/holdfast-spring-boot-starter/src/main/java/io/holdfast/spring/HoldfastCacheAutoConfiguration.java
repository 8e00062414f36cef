package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.function.Consumer;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cache.CacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/** Configures a {@link HoldfastCacheManager} unless the application has chosen another cache manager. */
@AutoConfiguration(
        after = HoldfastAutoConfiguration.class,
        beforeName = "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration")
@Conditional(CacheCondition.class)
@ConditionalOnMissingBean(value = CacheManager.class, name = "cacheResolver")
@EnableConfigurationProperties({HoldfastClientProperties.class, HoldfastCacheProperties.class})
public final class HoldfastCacheAutoConfiguration {

    /** Receives each cache on its first use. */
    interface CacheListener extends Consumer<HoldfastCache> {}

    /** Binds meters on first use, because Spring Boot binds only the caches that exist at startup. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static class Metrics {

        @Bean
        CacheListener holdfastCacheMetrics(ObjectProvider<MeterRegistry> registries) {
            return cache -> registries.ifUnique(new CacheMeters(cache)::bindTo);
        }
    }

    @Bean
    static JCacheRegistrar holdfastJCacheRegistrar(Environment environment) {
        return new JCacheRegistrar(environment);
    }

    @Bean
    HoldfastCacheManager cacheManager(
            Holdfast holdfast,
            HoldfastClientProperties client,
            HoldfastCacheProperties properties,
            ConfigurableBeanFactory beans,
            Environment environment,
            ObjectProvider<CacheListener> listeners) {
        var names = Binder.get(environment).bind("spring.cache.cache-names", Bindable.listOf(String.class));
        var builder = HoldfastCacheManager.builder(holdfast)
                .namePrefix(client.namePrefix())
                .classLoader(beans.getBeanClassLoader())
                .cacheNames(names.orElse(List.of()))
                .disabled("none".equalsIgnoreCase(environment.getProperty("spring.cache.type")))
                .onFirstUse(cache -> listeners.ifAvailable(listener -> listener.accept(cache)));
        if (AutoConfigurationPackages.has(beans)) {
            builder.packages(AutoConfigurationPackages.get(beans));
        }
        properties.applyTo(builder, beans);
        return builder.build();
    }

    @Bean
    IgnoredCacheSettings holdfastIgnoredCacheSettings(
            ConfigurableEnvironment environment, ConfigurableListableBeanFactory beans) {
        return new IgnoredCacheSettings(environment, beans);
    }
}
