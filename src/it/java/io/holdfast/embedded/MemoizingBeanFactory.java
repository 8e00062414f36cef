package io.holdfast.embedded;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.core.ResolvableType;

/**
 * Shares the results of lookups by type among the nodes of this JVM. Each lookup examines every bean, and together they
 * take a third of a node's start. A result is reused only by a factory that has the same definitions, and has created
 * singletons of the same classes, as the one that computed it.
 */
final class MemoizingBeanFactory extends DefaultListableBeanFactory {

    private record Lookup(long contents, String type, boolean includeNonSingletons, boolean allowEagerInit) {}

    private static final long HASH_MULTIPLIER = 0x9E3779B97F4A7C15L;
    private static final Map<Lookup, String[]> RESULTS = new ConcurrentHashMap<>();

    /** A hash of all changes of the definitions and singletons so far. */
    private final AtomicLong contents = new AtomicLong();

    @Override
    public void registerBeanDefinition(String name, BeanDefinition definition) {
        super.registerBeanDefinition(name, definition);
        recordChange(
                "define",
                name,
                definition.getBeanClassName(),
                definition.getFactoryBeanName(),
                definition.getFactoryMethodName());
    }

    @Override
    public void removeBeanDefinition(String name) {
        super.removeBeanDefinition(name);
        recordChange("remove", name);
    }

    @Override
    protected void addSingleton(String name, Object singleton) {
        super.addSingleton(name, singleton);
        recordChange("create", name, singleton.getClass().getName());
    }

    @Override
    protected void removeSingleton(String name) {
        super.removeSingleton(name);
        recordChange("destroy", name);
    }

    private void recordChange(@Nullable String... description) {
        contents.updateAndGet(hash -> hash * HASH_MULTIPLIER + Arrays.hashCode(description));
    }

    @Override
    public String[] getBeanNamesForType(@Nullable Class<?> type, boolean includeNonSingletons, boolean allowEagerInit) {
        return memoized(
                new Lookup(contents.get(), String.valueOf(type), includeNonSingletons, allowEagerInit),
                () -> super.getBeanNamesForType(type, includeNonSingletons, allowEagerInit));
    }

    @Override
    public String[] getBeanNamesForType(ResolvableType type, boolean includeNonSingletons, boolean allowEagerInit) {
        return memoized(
                new Lookup(contents.get(), type.toString(), includeNonSingletons, allowEagerInit),
                () -> super.getBeanNamesForType(type, includeNonSingletons, allowEagerInit));
    }

    private String[] memoized(Lookup lookup, Supplier<String[]> search) {
        var names = RESULTS.get(lookup);
        if (names == null) {
            names = search.get();
            // A search that creates a factory bean must do so in every node.
            if (contents.get() == lookup.contents()) {
                RESULTS.put(lookup, names);
            }
        } else {
            // As a search does, resolve the factory methods, which carry qualifiers and generic types.
            for (var name : names) {
                getType(name, false);
            }
        }
        return names.clone();
    }
}
