package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Creates application contexts for tests. */
final class Applications {

    private Applications() {}

    static ApplicationContextRunner connectedTo(String node) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        HoldfastAutoConfiguration.class,
                        HoldfastQueueAutoConfiguration.class,
                        HoldfastShedLockAutoConfiguration.class))
                .withPropertyValues("holdfast.client.nodes=" + node, "holdfast.client.request-limit=1m");
    }

    static void assertStartupFails(ApplicationContextRunner application, String reason) {
        application.run(context -> assertThat(context).getFailure().hasStackTraceContaining(reason));
    }
}
