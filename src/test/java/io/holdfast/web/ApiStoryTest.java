package io.holdfast.web;

import io.holdfast.testing.Slow;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.annotation.DirtiesContext.ClassMode;

/**
 * Runs the examples of the OpenAPI document in order; {@code deploy.ApiStoryIT} does so on a real node. Needs an empty server,
 * or lists would contain data of other tests.
 */
@EdgeTest
@DirtiesContext(classMode = ClassMode.BEFORE_CLASS)
@Slow
class ApiStoryTest {

    private final ApiStory story;

    ApiStoryTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        story = new ApiStory(port);
    }

    @Test
    void theExamplesCanBeFollowedInOrder() {
        story.follow(Duration.ZERO);
    }
}
