package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;

/**
 * Decides whether Holdfast provides the application's caches. By default, it replaces only caches that are local to an
 * instance, and that the application has not configured.
 */
final class CacheCondition implements ConfigurationCondition {

    private static final List<String> DISTRIBUTED_PROVIDERS = List.of(
            "org.springframework.data.redis.cache.RedisCacheManager",
            "org.springframework.data.couchbase.cache.CouchbaseCacheManager",
            "com.hazelcast.spring.cache.HazelcastCacheManager",
            "org.infinispan.spring.common.provider.SpringCache");

    /** The groups of properties under {@code spring.cache}. */
    private static final List<String> PROVIDER_PROPERTIES =
            List.of("caffeine", "couchbase", "infinispan", "jcache", "redis");

    /** The types of the beans with which Spring Boot configures a local provider. */
    private static final List<String> PROVIDER_BEANS = List.of(
            "com.github.benmanes.caffeine.cache.CacheLoader",
            "com.github.benmanes.caffeine.cache.Caffeine",
            "com.github.benmanes.caffeine.cache.CaffeineSpec",
            "javax.cache.CacheManager",
            "javax.cache.configuration.Configuration",
            "org.springframework.cache.Cache",
            BootCache.className("Cache2kBuilderCustomizer"),
            BootCache.className("CacheManagerCustomizer"),
            BootCache.className("JCacheManagerCustomizer"));

    @Override
    public ConfigurationPhase getConfigurationPhase() {
        return ConfigurationPhase.REGISTER_BEAN;
    }

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        var isEnabled =
                context.getEnvironment().getProperty(HoldfastCacheProperties.PREFIX + ".enabled", Boolean.class);
        if (isEnabled != null) {
            return isEnabled;
        }
        var type = context.getEnvironment().getProperty("spring.cache.type", "");
        var beans = Objects.requireNonNull(context.getBeanFactory());
        var binder = Binder.get(context.getEnvironment());
        return (type.isEmpty() || type.equalsIgnoreCase("none"))
                && beans.getBeanNamesForType(CacheAspectSupport.class, true, false).length > 0
                && beans.getBeanNamesForType(Holdfast.class, true, false).length == 1
                && DISTRIBUTED_PROVIDERS.stream()
                        .noneMatch(name -> ClassUtils.isPresent(name, context.getClassLoader()))
                && PROVIDER_PROPERTIES.stream().noneMatch(name -> isConfigured(name, binder))
                && PROVIDER_BEANS.stream().noneMatch(name -> BootCache.hasBean(name, beans));
    }

    /** A Caffeine specification that only enables statistics does not count, because Holdfast's caches record them too. */
    private static boolean isConfigured(String provider, Binder binder) {
        var properties = binder.bind("spring.cache." + provider, Bindable.mapOf(String.class, String.class));
        return properties.isBound() && !properties.get().equals(Map.of("spec", "recordStats"));
    }
}
