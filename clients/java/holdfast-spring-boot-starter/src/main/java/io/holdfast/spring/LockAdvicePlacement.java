package io.holdfast.spring;

import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;

/**
 * Moves the lock of a method inside the advice of Spring Retry and ShedLock. No global order achieves this, because
 * their default orders leave no room before that of transactions. The lock never passes any other advice.
 */
final class LockAdvicePlacement implements SmartInstantiationAwareBeanPostProcessor {

    /** The annotations that set the order of the advice, by its package. */
    private static final Map<String, String> ENCLOSING = Map.of(
            "org.springframework.retry.annotation", "@EnableRetry",
            "net.javacrumbs.shedlock.spring.aop", "@EnableSchedulerLock");

    @Override
    public Object getEarlyBeanReference(Object bean, String name) {
        return postProcessAfterInitialization(bean, name);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Advised proxy && AopUtils.isAopProxy(bean)) {
            var advisors = proxy.getAdvisors();
            for (int index = 0; index < advisors.length; index++) {
                if (advisors[index] instanceof PointcutAdvisor advisor
                        && advisor.getPointcut() instanceof LockInterceptor locks) {
                    place(proxy, index, locks);
                }
            }
        }
        return bean;
    }

    /** Replaces the lock advisor with one for each position that some method needs. */
    private static void place(Advised proxy, int current, LockInterceptor locks) {
        var type = AopUtils.getTargetClass(proxy);
        var positions = new TreeMap<Integer, Set<Method>>();
        for (var method : locks.methodsOf(type)) {
            positions
                    .computeIfAbsent(position(proxy, current, method, type), unused -> new HashSet<>())
                    .add(method);
        }
        if (positions.higherKey(current) != null) {
            proxy.removeAdvisor(current);
            positions
                    .descendingMap()
                    .forEach((position, methods) ->
                            proxy.addAdvisor(position, new DefaultPointcutAdvisor(new Selection(methods), locks)));
        }
    }

    private static int position(Advised proxy, int current, Method method, Class<?> type) {
        var advisors = proxy.getAdvisors();
        int position = current;
        boolean isBlocked = proxy.isFrozen();
        for (int index = current + 1; index < advisors.length; index++) {
            if (advisors[index] instanceof PointcutAdvisor advisor
                    && !advisor.getPointcut().getMethodMatcher().matches(method, type)) {
                continue;
            }
            var annotation =
                    ENCLOSING.get(advisors[index].getAdvice().getClass().getPackageName());
            if (annotation == null) {
                isBlocked = true;
            } else if (isBlocked) {
                throw new IllegalStateException(
                        "the lock of " + method + " would be acquired before the advice of " + annotation
                                + " runs, so that retries can run without the lock and simultaneous jobs run in turn; set "
                                + annotation + "(order = Ordered.LOWEST_PRECEDENCE - 2000)");
            } else {
                position = index;
            }
        }
        return position;
    }

    private static final class Selection extends StaticMethodMatcherPointcut {

        private final Set<Method> methods;

        Selection(Set<Method> methods) {
            this.methods = methods;
        }

        @Override
        public boolean matches(Method method, Class<?> type) {
            return methods.contains(method) || methods.contains(AopUtils.getMostSpecificMethod(method, type));
        }
    }
}
