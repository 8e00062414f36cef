package io.holdfast.security.apikey.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Access;
import io.holdfast.security.apikey.ApiKeyId;
import io.holdfast.security.apikey.ApiKeyView;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyExpiryTest {

    private static final long DAY = Duration.ofDays(1).toMillis();

    @ParameterizedTest
    @CsvSource({"0, 1000, 0", "90, 75, 0", "90, 76, 1", "10, 7, 0", "10, 8, 1"})
    void aKeyCountsNearTheEndOfItsLifetime(int lifetime, int today, int expected) {
        assertThat(KeyExpiry.countExpiring(List.of(key("a", Access.ALL, lifetime)), today * DAY))
                .isEqualTo(expected);
    }

    @Test
    void aSuccessorNeedsTheSamePrincipalAndAccess() {
        assertThat(Stream.of(key("a", Access.ALL, 0), key("b", Access.ALL, 0), key("a", Access.METRICS, 0))
                        .map(other -> KeyExpiry.countExpiring(List.of(key("a", Access.ALL, 90), other), 89 * DAY)))
                .containsExactly(0L, 1L, 1L);
    }

    private static ApiKeyView key(String principal, Access access, int days) {
        return new ApiKeyView(new ApiKeyId(days), principal, null, access, 0, days * DAY);
    }
}
