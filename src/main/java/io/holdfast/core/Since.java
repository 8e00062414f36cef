package io.holdfast.core;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a component that was appended to a released record. It is left out of the encoded record while it and all
 * later components have their default value: zero, false, null, an empty list or the first constant. The encoding is
 * then identical to that of earlier versions; any other value requires the given feature level.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Since {

    /** The feature level that introduced the component, see {@link FeatureBound}. */
    int value();
}
