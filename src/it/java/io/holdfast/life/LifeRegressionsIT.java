package io.holdfast.life;

import io.holdfast.fixture.Lane;
import io.holdfast.testing.NeedsRedis;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Rolls back a disk in a cluster with TLS, login, tracing and the mirror. The faults of the other
 * {@link Regression}s have cheaper tests, so only {@link LifeTrial} runs them.
 */
@NeedsRedis
@Tag(Lane.LIFE)
@Timeout(900)
class LifeRegressionsIT {

    @ParameterizedTest
    @EnumSource(names = "FORGOTTEN_GRANT")
    void guaranteesHoldAfterEveryAction(Regression regression, @TempDir Path directory) throws Exception {
        var actions = Action.parse(regression.actions);
        try (var life = new ClusterLife(directory, actions)) {
            for (var action : actions) {
                System.out.println(regression + ": " + action);
                life.apply(action);
            }
            System.out.println(regression + " passed: " + life.conclude());
        }
    }
}
