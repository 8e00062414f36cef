package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Consumer;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cache.CacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures a {@link HoldfastCacheManager} if it is enabled and the application defines no cache manager. */
@AutoConfiguration(
        after = HoldfastAutoConfiguration.class,
        beforeName = {
            "org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration", // Spring Boot 3
            "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration"
        })
@ConditionalOnProperty(name = "holdfast.client.cache.enabled", havingValue = "true")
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
    HoldfastCacheManager cacheManager(
            Holdfast holdfast,
            HoldfastClientProperties client,
            HoldfastCacheProperties properties,
            ConfigurableBeanFactory beans,
            ObjectProvider<CacheListener> listeners) {
        var builder = HoldfastCacheManager.builder(holdfast)
                .namePrefix(client.namePrefix())
                .classLoader(beans.getBeanClassLoader())
                .onFirstUse(cache -> listeners.ifAvailable(listener -> listener.accept(cache)));
        if (AutoConfigurationPackages.has(beans)) {
            builder.packages(AutoConfigurationPackages.get(beans));
        }
        properties.applyTo(builder, beans);
        return builder.build();
    }
}
