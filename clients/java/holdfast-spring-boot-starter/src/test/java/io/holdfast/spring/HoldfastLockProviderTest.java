package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.FakeNode;
import io.holdfast.client.FakeNode.Answer;
import io.holdfast.client.Holdfast;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests the provider against a fake node. {@link SecuredServerTest} runs ShedLock's test kit. */
class HoldfastLockProviderTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    private FakeNode node;
    private Holdfast holdfast;

    @BeforeEach
    void start() throws IOException {
        node = new FakeNode();
        holdfast = node.client().build();
    }

    @AfterEach
    void stop() {
        holdfast.close();
        node.close();
    }

    private SimpleLock lock(Duration atMost, Duration atLeast) {
        return new HoldfastLockProvider(holdfast, "", Duration.ofDays(1))
                .lock(new LockConfiguration(Instant.now(), "report", atMost, atLeast))
                .orElseThrow();
    }

    private String acquisition() {
        return node.calls("/report/acquire").get(0).text();
    }

    @Test
    void lockDurationsBecomeLeaseAndMinimumHold() {
        lock(MINUTE, Duration.ofSeconds(5)).unlock();
        assertThat(acquisition()).contains("\"lease\":\"60000ms\"", "\"minHold\":\"5000ms\"");
        assertThat(node.calls("/report/release")).hasSize(1);
    }

    @Test
    void lockLongerThanADayHasNoLease() {
        var lock = lock(Duration.ofDays(2), Duration.ZERO);
        assertThat(acquisition()).doesNotContain("lease", "minHold");
        assertThat(lock.extend(Duration.ofDays(2), Duration.ZERO)).isPresent();
        assertThat(node.calls("/report/extend")).isEmpty();
    }

    @Test
    void zeroDurationUsesTheMinimumLease() {
        lock(Duration.ZERO, Duration.ZERO);
        assertThat(acquisition()).contains("\"lease\":\"1ms\"");
    }

    @Test
    void lostLockUnlocksWithoutErrorAndCannotBeExtended() {
        var lock = lock(MINUTE, Duration.ZERO);
        node.on("/release", Answer.problem(409, "lock-lost"));
        lock.unlock();
        var other = lock(MINUTE, Duration.ZERO);
        node.on("/extend", Answer.problem(409, "lock-lost"));
        assertThat(other.extend(MINUTE, Duration.ZERO)).isEmpty();
    }

    @Test
    void extensionSendsLeaseAndMinimumHold() {
        var extended = lock(MINUTE, Duration.ZERO).extend(MINUTE, Duration.ofSeconds(5));
        assertThat(node.calls("/report/extend").get(0).text())
                .contains("\"lease\":\"60000ms\"", "\"minHold\":\"5000ms\"");
        extended.orElseThrow().unlock();
        assertThat(node.calls("/report/release")).hasSize(1);
    }

    @Test
    void addingAMinimumHoldToAnUnlimitedLockUsesTheMaximumLease() {
        lock(Duration.ofDays(2), Duration.ZERO).extend(Duration.ofDays(2), Duration.ofSeconds(5));
        assertThat(node.calls("/report/extend").get(0).text())
                .contains("\"lease\":\"86400000ms\"", "\"minHold\":\"5000ms\"");
    }

    @Test
    void interruptedThreadDoesNotAcquireTheLock() {
        var configuration = new LockConfiguration(Instant.now(), "report", MINUTE, Duration.ZERO);
        Thread.currentThread().interrupt();
        var lock = new HoldfastLockProvider(holdfast).lock(configuration);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(lock).isEmpty();
    }

    @Test
    void providerIsConfiguredUnlessTheApplicationDefinesOne() {
        var application = new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(HoldfastAutoConfiguration.class, HoldfastShedLockAutoConfiguration.class))
                .withPropertyValues("holdfast.client.nodes=" + node.address(), "holdfast.client.name-prefix=billing/");
        application.run(context -> {
            var task = new LockConfiguration(Instant.now(), "report", MINUTE, Duration.ZERO);
            assertThat(context.getBean(LockProvider.class).lock(task)).isPresent();
            assertThat(node.calls("/billing%2Freport/acquire")).hasSize(1);
        });
        application
                .withBean("own", LockProvider.class, () -> configuration -> null)
                .run(context -> assertThat(context).hasSingleBean(LockProvider.class));
        application
                .withClassLoader(new FilteredClassLoader(LockProvider.class))
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean("holdfastLockProvider"));
    }
}
