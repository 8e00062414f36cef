package io.holdfast.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.SharedCluster;
import io.holdfast.web.ApiStory;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the OpenAPI examples in order on a fresh node, at the pace of a human reader. */
@DisabledOnOs(OS.WINDOWS)
@Tag(Lane.DELIVERY)
class ApiStoryIT {

    /** Longer than the default time that a waiter has to claim a grant. */
    private static final Duration PAUSE = Duration.ofSeconds(6);

    private final Launcher launcher;

    ApiStoryIT(@TempDir Path home) throws Exception {
        launcher = new Launcher(home);
        launcher.embedNodes();
    }

    @BeforeEach
    void up() {
        var up = launcher.run(SharedCluster.COMMAND_LIMIT, "up", "--nodes", "1");
        assertThat(up.exitCode()).as(up.output()).isZero();
    }

    @AfterEach
    void down() {
        launcher.run(SharedCluster.COMMAND_LIMIT, "down");
    }

    @Test
    void theExamplesCanBeFollowedInOrder() {
        new ApiStory(launcher.httpPort(1)).follow(PAUSE);
    }
}
