package io.holdfast.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.holdfast.testing.Eventually;
import io.holdfast.testing.Speed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

@Timeout(60)
class PeerNamesTest {

    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
    private final AtomicInteger lookups = new AtomicInteger();
    private volatile @Nullable String address = "10.0.0.1";
    private volatile boolean hangs;
    private final PeerNames names = new PeerNames(this::lookUp);

    private InetAddress[] lookUp(String host) throws UnknownHostException {
        lookups.incrementAndGet();
        if (hangs) {
            unblocked.join();
        }
        if (address == null) {
            throw new UnknownHostException(host);
        }
        return new InetAddress[] {InetAddress.ofLiteral(address)};
    }

    @AfterEach
    void unblock() {
        unblocked.complete(null);
    }

    private String resolved() {
        try {
            return names.resolve("n2")[0].getHostAddress();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void theLastAddressIsUsedWhileLookupsFailAndANewOneAfterwards() {
        assertThat(resolved()).isEqualTo("10.0.0.1");
        address = null;
        assertThat(resolved()).isEqualTo("10.0.0.1");

        address = "10.0.0.2";

        Eventually.until(() -> resolved().equals("10.0.0.2"));
    }

    @Test
    void aHangingLookupDoesNotBlockCalls() {
        assertThat(resolved()).isEqualTo("10.0.0.1");
        hangs = true;

        for (int call = 0; call < 500; call++) {
            assertThat(resolved()).isEqualTo("10.0.0.1");
        }

        Eventually.until(() -> lookups.get() == 2);
    }

    @Test
    @Speed
    @ResourceLock(Resources.GLOBAL)
    void aHangingLookupDoesNotDelayEveryCall() {
        assertThat(resolved()).isEqualTo("10.0.0.1");
        hangs = true;
        long began = System.nanoTime();

        for (int call = 0; call < 500; call++) {
            assertThat(resolved()).isEqualTo("10.0.0.1");
        }

        assertThat(Duration.ofNanos(System.nanoTime() - began))
                .isLessThan(Duration.ofMillis(250 * PeerNames.KNOWN_WAIT_MILLIS));
    }

    @Test
    void aNameThatNeverResolvedFails() {
        address = null;

        assertThatIOException().isThrownBy(() -> names.resolve("n2")).withMessageContaining("n2 does not resolve");
    }
}
