package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Concurrent
class SigningKeysTest {

    private static final SigningKeyProperties SETTINGS =
            new SigningKeyProperties(Duration.ofMinutes(5), Duration.ofHours(1));

    private final AtomicLong now = new AtomicLong();
    private final AtomicInteger fetches = new AtomicInteger();
    private volatile CompletableFuture<JWKSet> response = CompletableFuture.completedFuture(keySet("first"));

    private final SigningKeys keys = new SigningKeys("sso", this::fetch, SETTINGS, now::get);

    private JWKSet fetch() {
        var pending = response;
        fetches.incrementAndGet();
        return pending.join();
    }

    private static JWKSet keySet(String id) {
        return new JWKSet(new OctetSequenceKey.Builder(new byte[32]).keyID(id).build());
    }

    private List<JWK> find(String id) throws KeySourceException {
        return keys.get(new JWKSelector(new JWKMatcher.Builder().keyID(id).build()), null);
    }

    private void advance(Duration time) {
        now.addAndGet(time.toNanos());
        keys.refresh();
    }

    @Test
    void knownKeysAreUsedDuringAnOutageUntilTheToleranceEnds() throws Exception {
        assertThat(find("first")).hasSize(1);
        response = new CompletableFuture<>();

        advance(Duration.ofMinutes(64));
        assertThat(find("first")).as("while the issuer is silent").hasSize(1);
        response.completeExceptionally(new IOException("timeout"));
        assertThatThrownBy(() -> find("second")).isInstanceOf(KeySourceException.class);
        assertThat(find("first")).as("after a failed fetch").hasSize(1);

        advance(Duration.ofMinutes(1));
        assertThatThrownBy(() -> find("first")).isInstanceOf(KeySourceException.class);
    }

    @Test
    void keysAreFetchedWithoutRequestsOncePerInterval() throws Exception {
        keys.refresh();
        Eventually.until(() -> fetches.get() == 1);
        response = CompletableFuture.completedFuture(keySet("second"));
        Eventually.until(() -> {
            advance(SETTINGS.refreshInterval());
            return fetches.get() > 2;
        });

        assertThat(find("first")).as("a withdrawn key").isEmpty();
        int before = fetches.get();
        advance(Duration.ofMinutes(4));
        assertThat(find("second")).hasSize(1);
        assertThat(fetches).hasValue(before);
    }

    @Test
    void aFailedFetchIsRepeatedBeforeTheNextInterval() {
        response = CompletableFuture.failedFuture(new IOException("refused"));
        assertThatThrownBy(() -> find("first")).hasRootCauseMessage("refused");

        advance(Duration.ofSeconds(10));

        Eventually.until(() -> fetches.get() == 2);
    }

    @Test
    void concurrentRequestsShareOneFetchFromASilentIssuer() throws Exception {
        response = new CompletableFuture<>();
        Callable<List<JWK>> request = () -> find("first");

        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            assertThat(threads.invokeAll(Collections.nCopies(15, request)))
                    .allSatisfy(result -> assertThat(result.exceptionNow()).isInstanceOf(KeySourceException.class));
        } finally {
            response.cancel(false);
        }

        assertThat(fetches).hasValue(1);
    }

    @Test
    void aKeyThatIsPublishedDuringAFetchIsFound() throws Exception {
        var outdated = new CompletableFuture<JWKSet>();
        response = outdated;
        keys.refresh();
        Eventually.until(() -> fetches.get() == 1);
        response = CompletableFuture.completedFuture(keySet("second"));

        var unused = outdated.completeOnTimeout(keySet("first"), 100, TimeUnit.MILLISECONDS);

        assertThat(find("second")).hasSize(1);
    }

    @Test
    void invalidDurationsAreRejected() {
        assertThatThrownBy(() -> new SigningKeyProperties(Duration.ZERO, Duration.ZERO))
                .hasMessageContaining("refresh-interval");
        assertThatThrownBy(() -> new SigningKeyProperties(Duration.ofMinutes(1), Duration.ofSeconds(-1)))
                .hasMessageContaining("outage-tolerance");
    }
}
