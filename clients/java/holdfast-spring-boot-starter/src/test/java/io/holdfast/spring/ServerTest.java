package io.holdfast.spring;

import static io.holdfast.client.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import io.holdfast.client.ServerCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests caches and crashes against a real node with the default settings. {@link SecuredServerTest} has the other tests. */
class ServerTest extends ServerFixture {

    @Override
    TestNode startNode(Path directory) throws Exception {
        return new TestNode(new ServerCluster(1));
    }

    @Nested
    @TestInstance(TestInstance.Lifecycle.PER_METHOD)
    class Crashes extends WorkerCrashContract {

        @Override
        TestNode node() {
            return node;
        }
    }

    /** The scenarios of Spring Framework's tests of caches and cache annotations. */
    @Nested
    @Execution(ExecutionMode.SAME_THREAD)
    class Caches extends CacheContract {

        @Override
        CacheOptions options() {
            return CacheOptions.defaults();
        }

        @Override
        List<Holdfast> processes() {
            return List.of(holdfast, other);
        }
    }

    @Nested
    @Execution(ExecutionMode.SAME_THREAD)
    class CachedMethods extends CachedMethodsContract {

        @Override
        CacheOptions options() {
            return CacheOptions.defaults();
        }

        @Override
        Holdfast holdfast() {
            return holdfast;
        }
    }

    @Nested
    @Execution(ExecutionMode.SAME_THREAD)
    class CachedResults extends CachedResultsContract {

        @Override
        CacheOptions options() {
            return CacheOptions.defaults();
        }

        @Override
        Holdfast holdfast() {
            return holdfast;
        }
    }

    @Nested
    @Execution(ExecutionMode.SAME_THREAD)
    class CacheTransactions extends CacheTransactionContract {

        @Override
        CacheOptions options() {
            return CacheOptions.defaults();
        }

        @Override
        Holdfast holdfast() {
            return holdfast;
        }
    }

    @EnableCaching
    static class Caching {}

    @Test
    void onePropertyKeepsLocalCopiesThatFollowOtherInstances() {
        var application = node.application()
                .withConfiguration(AutoConfigurations.of(HoldfastCacheAutoConfiguration.class))
                .withUserConfiguration(Caching.class)
                .withPropertyValues(
                        "holdfast.client.cache.enabled=true", "holdfast.client.cache.caches.copied.local-copies=true");
        application.run(first -> application.run(second -> {
            var reader = first.getBean(CacheManager.class).getCache("copied");
            var writer = second.getBean(CacheManager.class).getCache("copied");
            writer.put("tea", 1L);
            eventually(() -> reader.get("tea") != null
                    && server.get("/api/v1/cache-clients").matches(".*\"copies\":[1-9].*"));

            writer.put("tea", 2L);
            assertThat(reader.get("tea", Long.class)).isEqualTo(2);
            writer.clear();
            assertThat(reader.get("tea")).isNull();
        }));
    }

    @Test
    void programCompiledAgainstTheLastReleaseRuns(@TempDir Path classes) throws Exception {
        try (var loader = ReleasedApi.compile("ReleasedProgram", classes)) {
            var program = loader.loadClass("com.example.ReleasedProgram");
            node.application()
                    .withClassLoader(loader)
                    .withConfiguration(AutoConfigurations.of(HoldfastCacheAutoConfiguration.class))
                    .withUserConfiguration(program)
                    .withPropertyValues(
                            "holdfast.client.cache.enabled=true", "holdfast.client.cache.defaults.codec=codec")
                    .run(context -> {
                        var results = (Callable<?>) context.getBean(program);
                        var template = context.getBean(HoldfastTemplate.class);
                        template.send("released", "old");
                        assertThat(results.call()).isEqualTo("old");

                        new TransactionTemplate(new FakeTransactions()).executeWithoutResult(status -> {
                            assertThat(template.lockForTransaction("released", Duration.ofMinutes(1)))
                                    .isPositive();
                            template.sendAfterCommit("released", "new");
                        });
                        assertThat(results.call()).isEqualTo("new");
                    });
        }
    }

    private static LockRegistryLeaderInitiator candidate(Holdfast holdfast, Duration heartbeat) {
        var initiator = new LockRegistryLeaderInitiator(new HoldfastLockRegistry(holdfast));
        initiator.setLeaderEventPublisher(new DefaultLeaderEventPublisher(event -> {}));
        initiator.setHeartBeatMillis(heartbeat.toMillis());
        initiator.start();
        return initiator;
    }

    @Test
    void leaderInitiatorElectsOneLeaderAtATime() {
        var first = candidate(holdfast, Duration.ofMillis(500));
        eventually(() -> first.getContext().isLeader());
        // A candidate leaves the queue after each heartbeat, and the first could then succeed itself.
        var second = candidate(other, Duration.ofMinutes(5));
        server.awaitWaiters(second.getContext().getRole(), 1);
        assertThat(second.getContext().isLeader()).isFalse();
        first.getContext().yield();
        eventually(() -> second.getContext().isLeader());
        assertThat(first.getContext().isLeader()).isFalse();
        second.stop();
        eventually(() -> first.getContext().isLeader());
        first.stop();
    }
}
