package io.holdfast.spring;

import io.holdfast.client.CacheEntry;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Watch;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.ResolvableType;
import org.springframework.util.Assert;
import org.springframework.util.ReflectionUtils;

/** Runs the {@link CacheWatch} methods of all beans while the application is running. */
final class CacheWatches implements SmartLifecycle {

    private static final ResolvableType ENTRIES =
            ResolvableType.forClassWithGenerics(Map.class, String.class, CacheEntry.class);

    private final ConfigurableListableBeanFactory beans;
    private final String namePrefix;
    private volatile @Nullable List<Watch> watches;

    CacheWatches(ConfigurableListableBeanFactory beans, String namePrefix) {
        this.beans = beans;
        this.namePrefix = namePrefix;
    }

    /** Validates all methods before it starts any watch. */
    @Override
    public void start() {
        var starters = new ArrayList<Supplier<Watch>>();
        AnnotatedMethods.forEach(
                beans, CacheWatch.class, (bean, type, method, watch) -> starters.add(starter(bean, method, watch)));
        watches = starters.stream().map(Supplier::get).toList();
    }

    private Supplier<Watch> starter(String beanName, Method method, CacheWatch watch) {
        Assert.state(
                beans.isSingleton(beanName)
                        && method.getParameterCount() == 1
                        && ResolvableType.forMethodParameter(method, 0).isAssignableFrom(ENTRIES),
                () -> "the cache watch " + method + " must belong to a singleton and take one Map<String, CacheEntry>");
        var bean = beans.getBean(beanName);
        var invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
        ReflectionUtils.makeAccessible(invocable);
        var cache = beans.getBean(Holdfast.class).cache(namePrefix + Placeholders.evaluate(watch.cache(), beans));
        var prefix = watch.prefix().isEmpty() ? "" : Placeholders.evaluate(watch.prefix(), beans);
        return () -> cache.watch(prefix, entries -> ReflectionUtils.invokeMethod(invocable, bean, entries));
    }

    @Override
    public void stop() {
        var running = watches;
        if (running != null) {
            running.forEach(Watch::close);
            watches = null;
        }
    }

    @Override
    public boolean isRunning() {
        return watches != null;
    }
}
