package io.holdfast.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

/**
 * Connects a {@code @SpringBootTest} or a test slice to a disposable node instead of the configured cluster, and provides a {@link
 * HoldfastTester}. All tests of a JVM share the node. Each test class gets its own application context, whose locks,
 * queues, topics and caches have a unique prefix, and which is closed after the class.
 *
 * <p>The node is a separate process on the JDK of the test. The properties {@code holdfast.test.java-home} and {@code
 * holdfast.test.jar}, or else the variables {@code HOLDFAST_JAVA_HOME} and {@code HOLDFAST_JAR}, select another JDK or
 * server.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ImportAutoConfiguration
public @interface AutoConfigureHoldfast {

    /**
     * Whether Spring may reuse the context for other test classes with the same configuration. This saves a start of
     * the application, but these classes then also share their locks, queues, topics and caches.
     */
    boolean shareContext() default false;
}
