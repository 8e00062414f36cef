package io.holdfast.cache.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.web.ProblemException;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.web.MockHttpServletRequest;

class EntryLifetimeTest {

    private static final String SENT = "Tue, 01 Dec 2026 08:00:00 GMT";

    private static EntryLifetime lifetime(String ttl, String... headers) {
        var request = new MockHttpServletRequest("PUT", "/");
        for (int i = 0; i < headers.length; i += 2) {
            request.addHeader(headers[i], headers[i + 1]);
        }
        return EntryLifetime.of(request, ttl, InstantSource.system());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "max-age=60                                    | 60000 |       |",
                "Max-Age=60, public, immutable                 | 60000 |       |",
                "max-age=60, stale-while-revalidate=30         | 60000 | 30000 |",
                "stale-if-error=600                            |       |       | 600000",
                "max-age=0, stale-while-revalidate=30          |     1 | 30000 |",
                "max-age=60, s-maxage=5                        |  5000 |       |",
                "s-maxage=0                                    |     1 |       |",
                "max-age=60, must-revalidate                   | 60000 |     0 | 0",
                "proxy-revalidate, stale-while-revalidate=30   |       |     0 | 0",
                "no-cache, max-age=60                          | 60000 |       |",
            })
    void directivesSetTheLifetime(String control, Long fresh, Long stale, Long error) {
        assertThat(lifetime(null, "Cache-Control", control)).isEqualTo(new EntryLifetime(fresh, stale, error));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "max-age=0",
                "no-cache",
                "no-cache, no-store, must-revalidate, private",
                "only-if-cached, max-stale, min-fresh=5",
            })
    void cacheBypassDirectivesDoNotSetALifetime(String control) {
        assertThat(lifetime(null, "Cache-Control", control)).isEqualTo(new EntryLifetime(null, null, null));
    }

    @ParameterizedTest
    @CsvSource({
        "no-store, no-store makes no sense",
        "private, private is not supported",
        "maxage=60, unknown directive \"maxage\"",
        "max-age, a number of seconds",
        "max-age=1.5, a number of seconds",
        "max-age=31536001, at most 31536000 seconds",
    })
    void unsupportedDirectivesAreRefused(String control, String why) {
        assertThatThrownBy(() -> lifetime(null, "Cache-Control", control))
                .isInstanceOf(ProblemException.class)
                .hasMessageContaining(why);
    }

    @Test
    void expiresHeaderIsRelativeToTheDateHeaderAndHasLowestPrecedence() {
        var expires = "Tue, 01 Dec 2026 08:05:00 GMT";

        assertThat(lifetime(null, "Date", SENT, "Expires", expires).freshMillis())
                .isEqualTo(300_000);
        assertThat(lifetime(null, "Date", SENT, "Expires", expires, "Cache-Control", "max-age=60")
                        .freshMillis())
                .isEqualTo(60_000);
        assertThat(lifetime("10m", "Date", SENT, "Expires", expires).freshMillis())
                .isEqualTo(600_000);
    }

    @Test
    void placeholderExpiresHeaderIsIgnored() {
        assertThat(lifetime(null, "Expires", "0").freshMillis()).isNull();
        assertThat(lifetime(null, "Expires", SENT, "Pragma", "no-cache").freshMillis())
                .isNull();
    }

    @ParameterizedTest
    @CsvSource({"'Tue, 01 Dec 2026 07:00:00 GMT', is in the past", "tomorrow, must be a date such as"})
    void invalidExpiresHeaderIsRefused(String expires, String why) {
        assertThatThrownBy(() -> lifetime(null, "Date", SENT, "Expires", expires))
                .isInstanceOf(ProblemException.class)
                .hasMessageContaining(why);
    }

    @Test
    void zeroDurationMeansNoExpiry() {
        assertThat(lifetime("0s", "Cache-Control", "max-age=60").freshMillis()).isZero();
    }
}
