package io.holdfast.spring;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.cache.interceptor.SimpleCacheResolver;
import org.springframework.core.MethodClassKey;
import org.springframework.core.ResolvableType;

/**
 * Gives each call of a {@code @Cacheable} method its own {@linkplain HoldfastCache#forLoad view} of its caches. A cache
 * resolver is the only extension point that sees both the call and the cache.
 */
final class CacheableResolver implements CacheResolver {

    private final CacheResolver delegate;
    private final Map<MethodClassKey, ResolvableType> types = new ConcurrentHashMap<>();

    private CacheableResolver(CacheResolver delegate) {
        this.delegate = delegate;
    }

    /** Decorates the default cache resolver of each caching aspect, and those that annotations name. */
    static void install(ConfigurableBeanFactory beans) {
        beans.getBeanProvider(CacheAspectSupport.class).forEach(aspect -> install(aspect, beans));
    }

    private static void install(CacheAspectSupport aspect, ConfigurableBeanFactory beans) {
        aspect.afterSingletonsInstantiated(); // chooses the resolver, unless that has happened already
        var resolver = Objects.requireNonNull(aspect.getCacheResolver());
        if (resolver instanceof CacheableResolver) {
            return;
        }
        aspect.setCacheResolver(new CacheableResolver(resolver));
        var source = Objects.requireNonNull(aspect.getCacheOperationSource());
        var redirected = new ConcurrentHashMap<CacheOperation, CacheOperation>();
        aspect.setCacheOperationSource((method, type) -> {
            var operations = source.getCacheOperations(method, type);
            if (operations == null) {
                return null;
            }
            var effective = new ArrayList<CacheOperation>(operations.size());
            for (var operation : operations) {
                effective.add(
                        operation instanceof CacheableOperation cacheable && namesItsResolver(cacheable)
                                ? redirected.computeIfAbsent(cacheable, _ -> redirect(cacheable, beans))
                                : operation);
            }
            return effective;
        });
    }

    private static boolean namesItsResolver(CacheOperation operation) {
        return !operation.getCacheManager().isEmpty()
                || !operation.getCacheResolver().isEmpty();
    }

    /** Returns an equivalent operation that names a decorator of its resolver, which is registered as a bean. */
    private static CacheOperation redirect(CacheableOperation cacheable, ConfigurableBeanFactory beans) {
        var delegate = cacheable.getCacheResolver().isEmpty()
                ? new SimpleCacheResolver(BeanFactoryAnnotationUtils.qualifiedBeanOfType(
                        beans, CacheManager.class, cacheable.getCacheManager()))
                : BeanFactoryAnnotationUtils.qualifiedBeanOfType(
                        beans, CacheResolver.class, cacheable.getCacheResolver());
        var name = "holdfastCacheResolver#" + UUID.randomUUID();
        beans.registerSingleton(name, new CacheableResolver(delegate));
        var copy = new CacheableOperation.Builder();
        copy.setName(cacheable.getName());
        copy.setCacheNames(cacheable.getCacheNames().toArray(String[]::new));
        copy.setKey(cacheable.getKey());
        copy.setKeyGenerator(cacheable.getKeyGenerator());
        copy.setCondition(cacheable.getCondition());
        copy.setUnless(Objects.requireNonNullElse(cacheable.getUnless(), ""));
        copy.setSync(cacheable.isSync());
        copy.setCacheResolver(name);
        return copy.build();
    }

    @Override
    public Collection<? extends Cache> resolveCaches(CacheOperationInvocationContext<?> context) {
        var caches = delegate.resolveCaches(context);
        if (!(context.getOperation() instanceof CacheableOperation)) {
            return caches;
        }
        var method = context.getMethod();
        var target = context.getTarget().getClass();
        var type = types.computeIfAbsent(
                new MethodClassKey(method, target),
                _ -> CachedReturnTypes.cachedType(ResolvableType.forMethodReturnType(method, target)));
        var views = new ArrayList<Cache>(caches.size());
        caches.forEach(cache -> views.add(cache instanceof HoldfastCache holdfast ? holdfast.forLoad(type) : cache));
        return views;
    }
}
