package io.holdfast.spring;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Checks entries against the return type of a cached method, so that one of another type is a miss and not a {@link ClassCastException}. */
final class CachedReturnTypes {

    private CachedReturnTypes() {}

    /** Returns the type of what Spring puts into the cache for a method with the given return type. */
    static ResolvableType cachedType(ResolvableType returned) {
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
