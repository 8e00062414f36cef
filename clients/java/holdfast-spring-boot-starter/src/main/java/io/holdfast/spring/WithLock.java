package io.holdfast.spring;

import io.holdfast.client.LockMode;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Holds a distributed lock while a bean method runs, and until its transaction has completed.
 *
 * <p>The lock is acquired before the method's own transaction begins. If the caller has a transaction, the lock is held
 * until that one completes. A transaction is rolled back with a {@link io.holdfast.client.GrantLostException} if the
 * lock is known to be lost before the commit. {@link CurrentLock} provides the fencing token.
 *
 * <p>Unversioned Hibernate entities that the caller has already loaded are refreshed once the lock is acquired.
 *
 * <p>The lock is reentrant. As with {@code @Transactional}, calls from within the same object are not intercepted.
 *
 * @see HoldfastTemplate#withLock
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface WithLock {

    /**
     * A SpEL expression for the name, such as {@code 'accounts/' + #order.id}. It can refer to beans, and to parameters
     * by name or as {@code #p0}. The result is prefixed with {@code holdfast.client.name-prefix}.
     *
     * <p>A collection or array names one lock per element. The method runs only if all of them are acquired.
     */
    String value();

    /**
     * The maximum time to wait, such as {@code 0s}, {@code 2m} or a placeholder. After it, the call fails with a {@link
     * io.holdfast.client.LockHeldException}.
     */
    String waitFor() default "30s";

    /** Either {@link LockMode#X} or {@link LockMode#S}. A thread cannot upgrade a shared lock. */
    LockMode mode() default LockMode.X;
}
