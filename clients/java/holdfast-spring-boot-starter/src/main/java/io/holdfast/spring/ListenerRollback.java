package io.holdfast.spring;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.transaction.interceptor.DelegatingTransactionAttribute;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;

/**
 * Makes the transaction of a queue listener roll back on checked exceptions too. Spring would commit it, and the
 * redelivery would then repeat its work.
 */
record ListenerRollback(TransactionAttributeSource source) implements TransactionAttributeSource {

    static void install(TransactionAspectSupport aspect) {
        var source = aspect.getTransactionAttributeSource();
        if (source != null) {
            aspect.setTransactionAttributeSource(new ListenerRollback(source));
        }
    }

    @Override
    public @Nullable TransactionAttribute getTransactionAttribute(Method method, @Nullable Class<?> type) {
        var attribute = source.getTransactionAttribute(method, type);
        return attribute != null
                        && ListenerInvocation.current() != null
                        && AnnotatedElementUtils.hasAnnotation(
                                AopUtils.getMostSpecificMethod(method, type), QueueListener.class)
                ? rollingBack(attribute)
                : attribute;
    }

    private static TransactionAttribute rollingBack(TransactionAttribute declared) {
        return new DelegatingTransactionAttribute(declared) {
            private static final long serialVersionUID = 1;

            @Override
            public boolean rollbackOn(Throwable failure) {
                return declared.rollbackOn(failure) || !isExempt(declared, failure);
            }
        };
    }

    private static boolean isExempt(TransactionAttribute declared, Throwable failure) {
        return declared instanceof RuleBasedTransactionAttribute rules
                && rules.getRollbackRules().stream()
                        .anyMatch(rule -> rule instanceof NoRollbackRuleAttribute && rule.getDepth(failure) >= 0);
    }
}
