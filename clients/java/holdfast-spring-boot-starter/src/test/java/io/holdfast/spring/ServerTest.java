package io.holdfast.spring;

import static io.holdfast.client.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import io.holdfast.client.LockOptions;
import io.holdfast.client.ServerCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/** Tests the adapters against a real node. The lock tests use short leases, so they run last and one at a time. */
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
@Execution(ExecutionMode.CONCURRENT)
class ServerTest {

    private static ServerCluster server;
    private static Holdfast holdfast;
    private static Holdfast other;

    @BeforeAll
    static void start() throws IOException {
        server = new ServerCluster(1);
        holdfast = server.client().build();
        other = server.client().build();
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            holdfast.close(Duration.ZERO);
            other.close(Duration.ZERO);
            server.close();
        }
    }

    @Nested
    @Execution(ExecutionMode.CONCURRENT)
    class Queues extends QueueContract {

        @Override
        ServerCluster server() {
            return server;
        }
    }

    /** The tests that ShedLock publishes for its providers. */
    @Nested
    @Order(Integer.MAX_VALUE)
    @Execution(ExecutionMode.SAME_THREAD)
    class ShedLockContract extends AbstractExtensibleLockProviderIntegrationTest {

        @Override
        protected ExtensibleLockProvider getLockProvider() {
            return new HoldfastLockProvider(holdfast);
        }

        @Override
        protected void assertLocked(String lock) {
            assertThat(isFree(lock)).isFalse();
        }

        @Override
        protected void assertUnlocked(String lock) {
            assertThat(isFree(lock)).isTrue();
        }

        private boolean isFree(String lock) {
            try {
                var hold = other.locks().tryAcquire(Set.of(lock), LockOptions.atOnce());
                hold.ifPresent(found -> found.close());
                return hold.isPresent();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** The scenarios of Spring Integration's lock registry tests. */
    @Nested
    @Execution(ExecutionMode.SAME_THREAD)
    @Order(Integer.MAX_VALUE)
    class LockRegistries extends LockRegistryContract {

        @Override
        ServerCluster server() {
            return server;
        }

        @Override
        List<Holdfast> processes() {
            return List.of(holdfast, other);
        }
    }

    /** The scenarios of Spring Framework's tests of caches and cache annotations. */
    @Nested
    @Execution(ExecutionMode.SAME_THREAD)
    class Caches extends CacheContract {

        @Override
        List<Holdfast> processes() {
            return List.of(holdfast, other);
        }
    }

    @Nested
    @Execution(ExecutionMode.SAME_THREAD)
    class CachedMethods extends CachedMethodsContract {

        @Override
        Holdfast holdfast() {
            return holdfast;
        }
    }

    @Nested
    @Execution(ExecutionMode.SAME_THREAD)
    class CachedResults extends CachedResultsContract {

        @Override
        Holdfast holdfast() {
            return holdfast;
        }
    }

    @Nested
    @Execution(ExecutionMode.SAME_THREAD)
    class CacheTransactions extends CacheTransactionContract {

        @Override
        Holdfast holdfast() {
            return holdfast;
        }
    }

    @Nested
    @Execution(ExecutionMode.SAME_THREAD)
    class CacheUpgrade extends CacheUpgradeContract {

        @Override
        Holdfast holdfast() {
            return holdfast;
        }
    }

    @EnableCaching
    static class Caching {}

    @Test
    void onePropertyKeepsLocalCopiesThatFollowOtherInstances() {
        var application = Applications.connectedTo(server.addresses()[0])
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
