package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.test.context.ContextCustomizer;

/** Spring reuses a context only if the customizers are equal. */
class HoldfastContextCustomizerFactoryTest {

    @AutoConfigureHoldfast
    static class Isolated {
        @SuppressWarnings("ClassCanBeStatic") // like a nested test
        class Inner {}
    }

    static class AlsoIsolated extends Isolated {}

    @AutoConfigureHoldfast(shareContext = true)
    static class Sharing {}

    static class AlsoSharing extends Sharing {}

    private static ContextCustomizer customizer(Class<?> test) {
        return new HoldfastContextCustomizerFactory().createContextCustomizer(test, List.of());
    }

    @Test
    void classWithoutTheAnnotationIsNotCustomized() {
        assertThat(customizer(getClass())).isNull();
    }

    @Test
    void classesShareAContextOnlyOnRequest() {
        assertThat(customizer(AlsoIsolated.class)).isNotNull().isNotEqualTo(customizer(Isolated.class));
        assertThat(customizer(AlsoSharing.class)).isNotNull().isEqualTo(customizer(Sharing.class));
    }

    @Test
    void nestedClassUsesTheContextOfItsEnclosingClass() {
        assertThat(customizer(Isolated.Inner.class)).isEqualTo(customizer(Isolated.class));
    }
}
