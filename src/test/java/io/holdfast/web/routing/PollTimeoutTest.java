package io.holdfast.web.routing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.BufferedRequest;
import io.holdfast.web.PollTimeout;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.web.MockHttpServletRequest;

class PollTimeoutTest {

    @ParameterizedTest
    @CsvSource({"3m, , 210", "PT10M, , 630", "3m, 5s, 5", "3m, 60s, 45", "0s, , 0", "soon, , 0", "11m, , 0"})
    void requestIsHeldForItsPollOrElseBeyondItsWait(String wait, @Nullable String poll, long seconds) {
        var request = new MockHttpServletRequest("POST", "/api/v1/locks/a/acquire");
        if (poll != null) {
            request.setParameter("poll", poll);
        }
        var body = "{\"locks\":[{\"wait\":\"1s\"}],\"wait\":\"%s\"}"
                .formatted(wait)
                .getBytes(UTF_8);

        assertThat(PollTimeout.of(new BufferedRequest(request, body, LeaderRouting.READ_KEY, null)))
                .hasSeconds(seconds);
    }
}
