package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.FakeNode;
import io.holdfast.client.FakeNode.Answer;
import io.holdfast.client.Holdfast;
import java.io.IOException;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;

/** Tests the registry against a fake node. {@link LockRegistryContract} uses a real one. */
class HoldfastLockRegistryTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    private FakeNode node;
    private Holdfast holdfast;
    private HoldfastLockRegistry registry;
    private DistributedLock lock;

    @BeforeEach
    void start() throws IOException {
        node = new FakeNode();
        holdfast = node.client().build();
        registry = new HoldfastLockRegistry(holdfast);
        lock = registry.obtain("demo");
    }

    @AfterEach
    void stop() {
        holdfast.close();
        node.close();
    }

    @Test
    void reentrantLockSendsNoRequest() throws Exception {
        registry.executeLocked("demo", () -> {
            assertThat(registry.obtain("demo").tryLock(1, TimeUnit.SECONDS)).isTrue();
            lock.unlock();
        });
        assertThat(node.calls("/demo/acquire")).hasSize(1);
        assertThat(node.calls("/demo/release")).hasSize(1);
    }

    @Test
    void onlyTheOwningThreadCanUnlock() throws Exception {
        lock.lockInterruptibly();
        var other = CompletableFuture.runAsync(() -> assertThatThrownBy(lock::unlock)
                .isInstanceOf(IllegalMonitorStateException.class)
                .hasMessageContaining("own"));
        other.get(10, TimeUnit.SECONDS);
        lock.unlock();
        assertThatThrownBy(lock::newCondition).isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void acquiringAHeldLockTimesOut() {
        node.on("/acquire", call -> Answer.problem(409, "lock-held"));
        assertThat(lock.tryLock()).isFalse();
        assertThatThrownBy(() -> registry.executeLocked("demo", Duration.ZERO, () -> {}))
                .isInstanceOf(TimeoutException.class);
    }

    @Test
    void lostLockIsReportedOnce() {
        lock.lock();
        node.on("/release", Answer.problem(409, "lock-lost"));
        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        assertThat(lock.tryLock()).isTrue();
    }

    @Test
    void renewalExtendsOnlyLocksWithATtl() throws InterruptedException {
        assertThatThrownBy(() -> registry.renewLock("demo")).isInstanceOf(IllegalMonitorStateException.class);
        lock.lock();
        registry.renewLock("demo");
        assertThat(node.calls("/demo/extend")).isEmpty();
        lock.unlock();

        assertThat(lock.tryLock(Duration.ZERO, MINUTE)).isTrue();
        assertThat(node.calls("/demo/acquire").get(1).text()).contains("\"lease\":\"60000ms\"");
        registry.renewLock("demo");
        registry.renewLock("demo", MINUTE.multipliedBy(2));
        assertThat(node.calls("/demo/extend").get(0).text()).contains("\"lease\":\"60000ms\"");
        assertThat(node.calls("/demo/extend").get(1).text()).contains("\"lease\":\"120000ms\"");
        node.on("/extend", Answer.problem(409, "lock-lost"));
        assertThatThrownBy(() -> registry.renewLock("demo")).isInstanceOf(ConcurrentModificationException.class);
    }

    @Test
    void anyStringMapsToAValidLockName() {
        var names = new LockNames("billing/");
        for (var name : new String[] {"demo", "a b/c", "\u00fcber:\u65e5\u672c", "/data/in.csv", "..."}) {
            assertThat(names.of(name)).isEqualTo("billing/" + name);
        }
        for (var text : new String[] {"a ", "a\n", "a\u00a0b", "..", "/data/../in", "\ufffd", "x".repeat(250)}) {
            assertThat(names.of(text)).matches("billing/[xab_/dtin]{0,40}#[0-9a-f-]{36}");
        }
        assertThat(new LockNames("").of("")).matches("#[0-9a-f-]{36}");
        assertThat(names.of("a\n")).isNotEqualTo(names.of("a\t"));
        assertThatIllegalArgumentException().isThrownBy(() -> registry.obtain(4711));
    }

    @Test
    void registryIsConfiguredUnlessTheApplicationDefinesOne() {
        var application = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        HoldfastAutoConfiguration.class, HoldfastLockRegistryAutoConfiguration.class))
                .withPropertyValues("holdfast.client.nodes=" + node.address(), "holdfast.client.name-prefix=billing/");
        application.run(context -> {
            context.getBean(HoldfastLockRegistry.class).obtain("demo").lock();
            assertThat(node.calls("/billing%2Fdemo/acquire")).hasSize(1);
        });
        application
                .withBean("own", LockRegistry.class, DefaultLockRegistry::new)
                .run(context -> assertThat(context).hasSingleBean(LockRegistry.class));
        application
                .withClassLoader(new FilteredClassLoader(LockRegistry.class))
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean("holdfastLockRegistry"));
    }
}
