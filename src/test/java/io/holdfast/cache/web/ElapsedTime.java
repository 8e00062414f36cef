package io.holdfast.cache.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.Http;
import java.time.Duration;

/** Checks ages and lifetimes in responses, allowing for the real time that has passed since the test began. */
final class ElapsedTime {

    private final long startNanos = System.nanoTime();

    /** Whole seconds, rounded down. */
    long seconds() {
        return Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
    }

    void assertAge(Http.Answer answer, long age) {
        assertThat(Long.parseLong(answer.header("Age"))).isBetween(age, age + seconds());
    }

    void assertHit(Http.Answer answer, long ttl, String detail) {
        var status = answer.header("Cache-Status");
        var pattern = "n1; hit; ttl=(-?\\d+); detail=" + detail;
        assertThat(status).matches(pattern);
        assertThat(Long.parseLong(status.replaceFirst(pattern, "$1"))).isBetween(ttl - seconds() - 1, ttl);
    }
}
