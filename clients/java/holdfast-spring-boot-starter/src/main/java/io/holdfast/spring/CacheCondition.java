package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import java.util.List;
import java.util.Objects;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;

/** Decides whether Holdfast provides the application's caches. By default, it replaces only caches that are local to an instance. */
final class CacheCondition implements ConfigurationCondition {

    private static final List<String> DISTRIBUTED_PROVIDERS = List.of(
            "org.springframework.data.redis.cache.RedisCacheManager",
            "org.springframework.data.couchbase.cache.CouchbaseCacheManager",
            "com.hazelcast.spring.cache.HazelcastCacheManager",
            "org.infinispan.spring.common.provider.SpringCache");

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
        return (type.isEmpty() || type.equalsIgnoreCase("none"))
                && beans.getBeanNamesForType(CacheAspectSupport.class, true, false).length > 0
                && beans.getBeanNamesForType(Holdfast.class, true, false).length == 1
                && DISTRIBUTED_PROVIDERS.stream()
                        .noneMatch(name -> ClassUtils.isPresent(name, context.getClassLoader()));
    }
}
