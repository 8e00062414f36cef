package io.holdfast.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Calls a method with all entries of a prefix: soon after the application has started, and whenever they have changed.
 * The method must belong to a singleton, and have one parameter of type {@code Map<String, CacheEntry>}. Both attributes
 * may contain property placeholders and expressions. A method that throws an exception is called again every second.
 *
 * @see io.holdfast.client.SharedCache#watch
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface CacheWatch {

    /** The name of the cache, without {@code holdfast.client.name-prefix}. */
    String cache();

    /** The prefix of the keys. By default, the whole cache is watched. */
    String prefix() default "";
}
