package io.holdfast.spring;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.BasicOperation;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.CachePutOperation;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.cache.interceptor.SimpleCacheResolver;
import org.springframework.core.MethodClassKey;
import org.springframework.core.ResolvableType;

/**
 * Gives each call of a {@code @Cacheable} or {@code @CachePut} method its own view of its caches. A cache
 * resolver is the only extension point that sees both the call and the cache.
 */
final class CacheableResolver implements CacheResolver {

    private final CacheResolver delegate;
    private final CacheOperationSource source;
    private final Map<MethodClassKey, ResolvableType> types = new ConcurrentHashMap<>();

    private CacheableResolver(CacheResolver delegate, CacheOperationSource source) {
        this.delegate = delegate;
        this.source = source;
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
        var source = Objects.requireNonNull(aspect.getCacheOperationSource());
        aspect.setCacheResolver(new CacheableResolver(resolver, source));
        var redirected = new ConcurrentHashMap<CacheOperation, CacheOperation>();
        aspect.setCacheOperationSource((method, type) -> {
            var operations = source.getCacheOperations(method, type);
            if (operations == null) {
                return null;
            }
            var effective = new ArrayList<CacheOperation>(operations.size());
            for (var operation : operations) {
                effective.add(
                        storesResult(operation) && namesItsResolver(operation)
                                ? redirected.computeIfAbsent(operation, _ -> redirect(operation, source, beans))
                                : operation);
            }
            return effective;
        });
    }

    private static boolean storesResult(BasicOperation operation) {
        return operation instanceof CacheableOperation || operation instanceof CachePutOperation;
    }

    private static boolean namesItsResolver(CacheOperation operation) {
        return !operation.getCacheManager().isEmpty()
                || !operation.getCacheResolver().isEmpty();
    }

    /** Returns an equivalent operation that names a decorator of its resolver, which is registered as a bean. */
    private static CacheOperation redirect(
            CacheOperation operation, CacheOperationSource source, ConfigurableBeanFactory beans) {
        var delegate = operation.getCacheResolver().isEmpty()
                ? new SimpleCacheResolver(BeanFactoryAnnotationUtils.qualifiedBeanOfType(
                        beans, CacheManager.class, operation.getCacheManager()))
                : BeanFactoryAnnotationUtils.qualifiedBeanOfType(
                        beans, CacheResolver.class, operation.getCacheResolver());
        var name = "holdfastCacheResolver#" + UUID.randomUUID();
        beans.registerSingleton(name, new CacheableResolver(delegate, source));
        var copy = builderLike(operation);
        copy.setName(operation.getName());
        copy.setCacheNames(operation.getCacheNames().toArray(String[]::new));
        copy.setKey(operation.getKey());
        copy.setKeyGenerator(operation.getKeyGenerator());
        copy.setCondition(operation.getCondition());
        copy.setCacheResolver(name);
        return copy.build();
    }

    private static CacheOperation.Builder builderLike(CacheOperation operation) {
        if (operation instanceof CacheableOperation cacheable) {
            var builder = new CacheableOperation.Builder();
            builder.setUnless(Objects.requireNonNullElse(cacheable.getUnless(), ""));
            builder.setSync(cacheable.isSync());
            return builder;
        }
        var builder = new CachePutOperation.Builder();
        builder.setUnless(Objects.requireNonNullElse(((CachePutOperation) operation).getUnless(), ""));
        return builder;
    }

    @Override
    public Collection<? extends Cache> resolveCaches(CacheOperationInvocationContext<?> context) {
        var caches = delegate.resolveCaches(context);
        if (!storesResult(context.getOperation())) {
            return caches;
        }
        var method = context.getMethod();
        var target = context.getTarget().getClass();
        if (context.getOperation() instanceof CachePutOperation) {
            boolean mayHit = Objects.requireNonNull(source.getCacheOperations(method, target)).stream()
                    .anyMatch(CacheableOperation.class::isInstance);
            return views(caches, cache -> cache.forPut(mayHit));
        }
        var type = types.computeIfAbsent(
                new MethodClassKey(method, target),
                _ -> CachedReturnTypes.cachedType(ResolvableType.forMethodReturnType(method, target)));
        return views(caches, cache -> cache.forLoad(type));
    }

    private static Collection<Cache> views(Collection<? extends Cache> caches, UnaryOperator<HoldfastCache> view) {
        var views = new ArrayList<Cache>(caches.size());
        caches.forEach(cache -> views.add(cache instanceof HoldfastCache holdfast ? view.apply(holdfast) : cache));
        return views;
    }
}
