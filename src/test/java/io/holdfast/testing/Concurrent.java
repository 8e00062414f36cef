package io.holdfast.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs the tests of a class concurrently with each other and with other classes. They must share no mutable state,
 * such as a static field or a Spring context, unless a resource lock protects it.
 *
 * <p>The classes without this annotation run one after another, beside the concurrent ones. A class that observes the
 * whole JVM, such as its heap or its log, must therefore be {@link Isolated}.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Execution(ExecutionMode.CONCURRENT)
public @interface Concurrent {}
