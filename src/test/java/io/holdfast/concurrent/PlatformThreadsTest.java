package io.holdfast.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.ThreadLimit;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PlatformThreadsTest {

    @Test
    void limitIsDetectedWhileItLasts() {
        try (var _ = new ThreadLimit()) {
            assertThat(PlatformThreads.areExhausted()).isTrue();
        }
        assertThat(PlatformThreads.areExhausted()).isFalse();
    }

    @Test
    void poolUsesAVirtualThreadOnlyAtTheLimit() {
        var pool = PlatformThreads.pool("test");
        try (var _ = new ThreadLimit()) {
            assertThat(CompletableFuture.supplyAsync(Thread::currentThread, pool)
                            .join()
                            .isVirtual())
                    .isTrue();
        }
        assertThat(CompletableFuture.supplyAsync(Thread::currentThread, pool)
                        .join()
                        .isVirtual())
                .isFalse();
    }
}
