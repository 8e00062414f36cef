package io.holdfast.spring;

import io.holdfast.client.HoldfastLock;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Recognizes a {@link HoldfastTemplate} that a test has replaced with a Mockito mock. No other implementation can
 * disable locking.
 */
final class MockedTemplates {

    private MockedTemplates() {}

    /** Returns the mock among the beans, without creating the lazy auto-configured template. */
    static Optional<HoldfastTemplate> find(ConfigurableListableBeanFactory beans) {
        return Stream.of(beans.getBeanNamesForType(HoldfastTemplate.class, false, false))
                .map(beans::getSingleton)
                .filter(bean -> bean instanceof HoldfastTemplate template && isMock(template))
                .map(HoldfastTemplate.class::cast)
                .findFirst();
    }

    private static boolean isMock(HoldfastTemplate template) {
        return template.getClass().getName().contains("HoldfastTemplate$MockitoMock$");
    }

    /** Returns a lock of the template, or null if the template is a mock without an answer for the name. */
    static @Nullable HoldfastLock lock(HoldfastTemplate template, String name, boolean isShared) {
        var lock = isShared ? template.readLock(name) : template.lock(name);
        return isMock(template) ? lock : Objects.requireNonNull(lock, "the template returned no lock");
    }
}
