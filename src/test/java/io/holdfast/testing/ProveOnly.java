package io.holdfast.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a long walk, or a further combination of faults that other tests already cover one by one. The default build
 * and CI exclude it; {@code ./holdfast prove walks}, {@code -Pfull} and {@code -Dtest=Name} run it.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("prove")
public @interface ProveOnly {}
