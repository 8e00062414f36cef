package io.holdfast.test;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.TestContextAnnotationUtils;

/** Detects {@link AutoConfigureHoldfast} on a test class. */
final class HoldfastContextCustomizerFactory implements ContextCustomizerFactory {

    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        var annotation = TestContextAnnotationUtils.findMergedAnnotation(testClass, AutoConfigureHoldfast.class);
        if (annotation == null) {
            return null;
        }
        return new HoldfastContextCustomizer(annotation.shareContext() ? null : ownerOf(testClass));
    }

    /** Returns the outermost class, because a nested test uses the beans that were injected into its enclosing instance. */
    static Class<?> ownerOf(Class<?> testClass) {
        var owner = testClass;
        while (TestContextAnnotationUtils.searchEnclosingClass(owner)) {
            owner = owner.getEnclosingClass();
        }
        return owner;
    }
}
