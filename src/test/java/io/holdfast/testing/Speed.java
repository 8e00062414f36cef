package io.holdfast.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a test that asserts an upper bound on elapsed time, and so needs an idle machine. CI excludes it, and {@code
 * prove} runs it. Assertions about safety or eventual progress belong in a test without this annotation.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("speed")
public @interface Speed {}
