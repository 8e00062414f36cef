package io.holdfast.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.HoldfastApplication;
import io.holdfast.testing.Slow;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindException;

@Slow
class InvalidPropertiesTest {

    /** Otherwise a typo would silently leave a feature disabled. */
    @ParameterizedTest
    @ValueSource(strings = {"holdfast.mirror.queues", "holdfast.cache.redis.enabled", "holdfast.mirror.interval"})
    void invalidPropertiesAreRejectedEvenIfTheirFeatureIsOff(String property, @TempDir Path data) {
        var application = new SpringApplicationBuilder(HoldfastApplication.class)
                .properties("server.port=0", "holdfast.node.data-dir=" + data, property + "=ture");

        assertThatThrownBy(application::run)
                .hasStackTraceContaining(ConfigurationPropertiesBindException.class.getName())
                .hasStackTraceContaining(property.substring(0, property.lastIndexOf('.')));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "holdfast.security.authentication=true | holdfast.security.authentication is 'true'; set it to one of off, required",
                "holdfast.data-groups=three | holdfast.data-groups is 'three'; set it to a whole number",
                "holdfast.leader-wait=2h | holdfast.leaderWait must be at most 60s",
                "holdfast.cluster.member=n1 | there is no setting holdfast.cluster.member; did you mean holdfast.cluster.members?"
            })
    void invalidPropertiesCauseExitCode78(String setting, String message, @TempDir Path data) {
        var application = new SpringApplicationBuilder(HoldfastApplication.class)
                .properties("server.port=0", "holdfast.node.data-dir=" + data, setting);

        assertThatThrownBy(application::run)
                .satisfies(failure -> assertThat(StartFailure.of(failure)).isEqualTo(new StartFailure(message, 78)));
    }
}
