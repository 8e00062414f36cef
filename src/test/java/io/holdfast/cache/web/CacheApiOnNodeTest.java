package io.holdfast.cache.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.HoldfastApplication;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.testing.Slow;
import io.holdfast.web.Http;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs the contracts of the cache API on the complete application, with Raft and the coherence protocol. */
@Slow
class CacheApiOnNodeTest {

    private static ConfigurableApplicationContext node;
    private static int port;

    @BeforeAll
    static void start(@TempDir Path data) {
        port = Ports.free();
        node = SpringApplication.run(
                HoldfastApplication.class,
                "--server.port=" + port,
                "--holdfast.node.peer-port=" + Ports.free(),
                "--holdfast.node.data-dir=" + data,
                "--holdfast.request-timeout=30s",
                "--holdfast.leader-wait=20s");
        var http = new Http(port);
        Eventually.until(() -> http.get("/actuator/health/readiness").status() == 200, "the node is not ready");
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            node.close();
        }
    }

    @Nested
    class Entries extends EntryApiContract {

        Entries() {
            super(port, HitSource.COPY_OR_HOME);
        }

        @Test
        void onlyIfCachedIsServedFromTheCopyOfAnEarlierRead() {
            var unknown = http.get(alice, "Cache-Control", "only-if-cached");
            put(alice, "1");

            assertThat(unknown.code()).isEqualTo("not-cached");
            Eventually.until(() -> {
                assertThat(http.get(alice).text()).isEqualTo("1");
                return http.get(alice, "Cache-Control", "only-if-cached").text().equals("1");
            });
        }

        @Test
        void entryBecomesStaleAndIsRefilledUnderALease() {
            put(alice, "1", "Cache-Control", "max-age=1, stale-while-revalidate=600");
            Eventually.until(() -> http.get(alice).header("Cache-Status").endsWith("detail=stale"));

            var stale = new AtomicReference<Http.Answer>();
            // A copy may become stale slightly before the entry at its home.
            Eventually.until(() -> {
                stale.set(http.get(alice, "Prefer", "wait=0"));
                return stale.get().header("Fill-Lease") != null;
            });
            put(alice, "2", "Fill-Lease", lease(stale.get()));

            assertThat(stale.get().text()).isEqualTo("1");
            assertThat(http.get(alice).text()).isEqualTo("2");
        }

        @Test
        void expiredEntryIsServedOnlyToReadersThatAcceptIt() {
            put(alice, "1", "Cache-Control", "max-age=1, stale-if-error=600");

            Eventually.until(() -> http.get(alice).status() == 404);

            assertThat(http.get(alice, "Cache-Control", "max-stale=600").text()).isEqualTo("1");
        }
    }

    @Nested
    class Batches extends BatchApiContract {

        Batches() {
            super(port, HitSource.COPY_OR_HOME);
        }
    }
}
