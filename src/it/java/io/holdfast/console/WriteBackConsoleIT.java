package io.holdfast.console;

import com.microsoft.playwright.Page;
import io.holdfast.fixture.ConsolePage;
import io.holdfast.fixture.InBrowser;
import io.holdfast.fixture.Lane;
import io.holdfast.fixture.NodeApi;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.testing.NeedsRedis;
import io.holdfast.testing.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Shows the state Modified and the write-back, on one node with a real Redis. */
@InBrowser
@NeedsRedis
@Tag(Lane.INTERFACES)
class WriteBackConsoleIT {

    private static final String ENTRY = "/caches/prices/entries/tea";

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    @Test
    void copyIsModifiedUntilRedisHasItsVersion(Page page, @TempDir Path directory) throws IOException {
        try (var redis = new RedisServer(directory)) {
            var cluster = ARTIFACTS.of(ProcessCluster.open(ClusterPlan.of("write-back-console", 1)
                    .with("holdfast.cache.redis.enabled", true)
                    .with("spring.data.redis.port", redis.port())));
            int port = cluster.url("n1").getPort();
            var api = new NodeApi(port);
            api.put("/caches/prices", "{backing: 'redis'}");
            api.put(ENTRY, "1");
            var console = new ConsolePage(page, "http://127.0.0.1:" + port);
            var copies = new EntryCopies(page);
            console.open("caches/prices/tea", "Has version");

            redis.pause();
            try {
                console.click("Write through n1");
                console.submit(Map.of("value", "2"), "Write", "through n1.");
                copies.awaitState("n1", "M");
                console.await("the write-back is pending");
            } finally {
                redis.resume();
            }

            copies.awaitTransitions("n1", "I → M", "M → E");
            console.await("The write-back has stored version", "Has version");
        }
    }
}
