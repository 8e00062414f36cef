package io.holdfast.spring;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.core.MethodClassKey;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Passes the return type of a cached method to its caches, so that an entry of another type is a miss and not a {@link
 * ClassCastException}. A cache resolver is the only extension point that sees both the method and the cache.
 */
final class CachedReturnTypes implements CacheResolver {

    private final CacheResolver delegate;
    private final Map<MethodClassKey, ResolvableType> types = new ConcurrentHashMap<>();

    private CachedReturnTypes(CacheResolver delegate) {
        this.delegate = delegate;
    }

    /** Decorates the default cache resolver of a caching aspect. */
    static void install(CacheAspectSupport aspect) {
        aspect.afterSingletonsInstantiated(); // chooses the resolver, unless that has happened already
        var resolver = aspect.getCacheResolver();
        if (!(resolver instanceof CachedReturnTypes)) {
            aspect.setCacheResolver(new CachedReturnTypes(resolver));
        }
    }

    @Override
    public Collection<? extends Cache> resolveCaches(CacheOperationInvocationContext<?> context) {
        var method = context.getMethod();
        var target = context.getTarget().getClass();
        var type = types.computeIfAbsent(
                new MethodClassKey(method, target),
                key -> cachedType(ResolvableType.forMethodReturnType(method, target)));
        return delegate.resolveCaches(context).stream()
                .<Cache>map(cache -> cache instanceof HoldfastCache holdfast ? holdfast.expecting(type) : cache)
                .toList();
    }

    /** Returns the type of what Spring puts into the cache for a method with the given return type. */
    private static ResolvableType cachedType(ResolvableType returned) {
        var raw = returned.toClass();
        if (raw == Optional.class || raw == CompletableFuture.class) {
            return returned.getGeneric();
        }
        var reactive = ReactiveAdapterRegistry.getSharedInstance().getAdapter(raw);
        if (reactive == null) {
            return raw == void.class ? ResolvableType.NONE : returned;
        }
        return reactive.isMultiValue()
                ? ResolvableType.forClassWithGenerics(List.class, returned.getGeneric())
                : returned.getGeneric();
    }

    /** Tests whether a value has the given type, including its type arguments. */
    static boolean isInstance(ResolvableType type, Object value) {
        if (!ClassUtils.isAssignableValue(type.toClass(), value)) {
            return false;
        }
        if (value == null || !type.hasGenerics()) {
            return true;
        }
        return switch (value) {
            case Optional<?> optional -> isInstance(type.getGeneric(), optional.orElse(null));
            case Map.Entry<?, ?> entry ->
                isInstance(type.as(Map.Entry.class).getGeneric(0), entry.getKey())
                        && isInstance(type.as(Map.Entry.class).getGeneric(1), entry.getValue());
            case Map<?, ?> map ->
                areInstances(type.asMap().getGeneric(0), map.keySet())
                        && areInstances(type.asMap().getGeneric(1), map.values());
            case Iterable<?> elements -> areInstances(type.as(Iterable.class).getGeneric(), elements);
            default -> fieldsAreInstances(type, value);
        };
    }

    private static boolean fieldsAreInstances(ResolvableType type, Object value) {
        var fields = new ArrayList<Field>();
        ReflectionUtils.doWithFields(type.toClass(), fields::add, CachedReturnTypes::isGenericState);
        return fields.stream()
                .allMatch(field ->
                        isInstance(ResolvableType.forField(field, type), ReflectionUtils.getField(field, value)));
    }

    private static boolean isGenericState(Field field) {
        return !Modifier.isStatic(field.getModifiers())
                && !(field.getGenericType() instanceof Class)
                && field.trySetAccessible();
    }

    private static boolean areInstances(ResolvableType type, Iterable<?> values) {
        for (var value : values) {
            if (!isInstance(type, value)) {
                return false;
            }
        }
        return true;
    }
}
