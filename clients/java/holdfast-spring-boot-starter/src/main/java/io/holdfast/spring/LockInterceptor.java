package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import io.holdfast.client.HoldfastLock;
import io.holdfast.client.Locks;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.Assert;
import org.springframework.util.function.SingletonSupplier;

/** Selects the {@link WithLock} methods, validates them when their bean is created, and runs them under their locks. */
final class LockInterceptor extends StaticMethodMatcherPointcut implements MethodInterceptor {

    private record Declaration(LockNameExpression name, Duration waitFor, boolean isShared, boolean isAsync) {}

    private final ConfigurableListableBeanFactory beans;
    private final Map<Class<?>, Map<Method, Declaration>> declarations = new ConcurrentHashMap<>();

    // Resolved on demand, because advisors are created before ordinary beans.
    private final SingletonSupplier<Locks> locks;
    private final SingletonSupplier<String> prefix;
    private final SingletonSupplier<Optional<HoldfastTemplate>> mock;

    LockInterceptor(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        locks = SingletonSupplier.of(() -> beans.getBean(Holdfast.class).locks());
        prefix = SingletonSupplier.of(
                () -> beans.getBean(HoldfastClientProperties.class).namePrefix());
        mock = SingletonSupplier.of(() -> MockedTemplates.find(beans));
        setClassFilter(type -> AnnotationUtils.isCandidateClass(type, WithLock.class)
                && !declarationsOf(type).isEmpty());
    }

    Set<Method> methodsOf(Class<?> type) {
        return declarationsOf(type).keySet();
    }

    private Map<Method, Declaration> declarationsOf(Class<?> type) {
        MethodIntrospector.MetadataLookup<Declaration> lookup = this::parse;
        return declarations.computeIfAbsent(type, unused -> MethodIntrospector.selectMethods(type, lookup));
    }

    private @Nullable Declaration parse(Method method) {
        var lock = AnnotatedElementUtils.findMergedAnnotation(method, WithLock.class);
        if (lock == null) {
            return null;
        }
        try {
            Assert.isTrue(
                    (method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL)) == 0,
                    "the method must not be private, static or final");
            // An @Async method is intercepted on the thread that runs it.
            boolean isAsync = AsyncMethods.isAnnotated(method, method.getDeclaringClass());
            Assert.isTrue(
                    !AsyncMethods.hasDeferredResult(method) || isAsync,
                    "the lock would be released before the result is complete; make the method synchronous");
            return new Declaration(
                    new LockNameExpression(Placeholders.resolve(lock.value(), beans), method, beans),
                    LockScope.requireValid(DurationStyle.detectAndParse(Placeholders.resolve(lock.waitFor(), beans))),
                    LockScope.isShared(lock.mode()),
                    isAsync);
        } catch (RuntimeException e) {
            throw new IllegalStateException("invalid @WithLock on " + method + ": " + e.getMessage(), e);
        }
    }

    private @Nullable Declaration find(Method method, Class<?> type) {
        var methods = declarationsOf(type);
        var declaration = methods.get(method);
        return declaration != null ? declaration : methods.get(AopUtils.getMostSpecificMethod(method, type));
    }

    @Override
    public boolean matches(Method method, Class<?> type) {
        return find(method, type) != null;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        var type = Objects.requireNonNull(call.getThis()).getClass();
        var declaration = Objects.requireNonNull(find(call.getMethod(), type));
        var names = declaration.name().evaluate(call.getArguments());
        try (var scope = LockScope.enter(names, name -> lock(name, declaration.isShared()), declaration.waitFor())) {
            var result = call.proceed();
            if (declaration.isAsync() && result instanceof Future<?> future) {
                AsyncMethods.awaitCompletion(future); // Spring would block this thread for it anyway
            }
            return scope.requireComplete(result);
        }
    }

    private @Nullable HoldfastLock lock(String name, boolean isShared) {
        var template = mock.obtain();
        if (template.isPresent()) {
            return MockedTemplates.lock(template.get(), name, isShared);
        }
        var prefixed = prefix.obtain() + name;
        return isShared ? locks.obtain().readLock(prefixed) : locks.obtain().lock(prefixed);
    }
}
