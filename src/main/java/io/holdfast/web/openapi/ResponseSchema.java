package io.holdfast.web.openapi;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares the JSON body of an operation's successful responses where the return type does not: the method writes the body
 * itself, has several formats, or returns only some of the records that its type permits.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface ResponseSchema {

    /** The records of the body; none if there is no body. */
    Class<?>[] value();

    /** The name of the schema that combines several records. */
    String name() default "";
}
