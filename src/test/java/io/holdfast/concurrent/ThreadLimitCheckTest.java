package io.holdfast.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.ThreadLimit;
import org.junit.jupiter.api.Test;

class ThreadLimitCheckTest {

    private final ThreadLimitCheck check = new ThreadLimitCheck();

    @Test
    void onlyAnUninterruptedShortageFailsTheCheck() {
        tickAtTheLimit(3);
        check.tick();
        tickAtTheLimit(3);
        assertThat(check.hasFailed()).isFalse();

        tickAtTheLimit(1);
        assertThat(check.hasFailed()).isTrue();
    }

    private void tickAtTheLimit(int rounds) {
        for (int round = 0; round < rounds; round++) {
            try (var _ = new ThreadLimit()) {
                check.tick();
            }
        }
    }
}
