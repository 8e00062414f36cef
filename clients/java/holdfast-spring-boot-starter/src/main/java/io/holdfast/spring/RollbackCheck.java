package io.holdfast.spring;

import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;

/** Warns about a transactional listener that would commit incomplete work when it throws a checked exception. */
final class RollbackCheck {

    private static final Logger LOG = LoggerFactory.getLogger(RollbackCheck.class);

    private RollbackCheck() {}

    /** Requires spring-tx. The attribute sources include the application's default rollback rules. */
    static void inspect(Method method, Class<?> beanType, ListableBeanFactory beans) {
        var committing = beans.getBeanProvider(TransactionAttributeSource.class).stream()
                .flatMap(source -> Stream.ofNullable(source.getTransactionAttribute(method, beanType)))
                .flatMap(attribute ->
                        Stream.of(method.getExceptionTypes()).filter(type -> commitsByDefault(attribute, type)))
                .map(Class::getSimpleName)
                .distinct()
                .toList();
        if (!committing.isEmpty()) {
            LOG.warn(
                    "The queue listener {}.{} commits its transaction when it throws {}, although the message is"
                            + " redelivered; use @Transactional(rollbackFor = Exception.class)",
                    beanType.getSimpleName(),
                    method.getName(),
                    String.join(" or ", committing));
        }
    }

    private static boolean commitsByDefault(TransactionAttribute attribute, Class<?> exception) {
        return !RuntimeException.class.isAssignableFrom(exception)
                && !Error.class.isAssignableFrom(exception)
                && !attribute.isReadOnly()
                && attribute instanceof RuleBasedTransactionAttribute rules
                && rules.getRollbackRules().stream().noneMatch(rule -> covers(rule.getExceptionName(), exception));
    }

    private static boolean covers(String pattern, @Nullable Class<?> exception) {
        return exception != null
                && (exception.getName().contains(pattern) || covers(pattern, exception.getSuperclass()));
    }
}
