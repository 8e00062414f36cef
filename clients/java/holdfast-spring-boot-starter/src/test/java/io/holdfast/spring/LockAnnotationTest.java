package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.holdfast.client.LockHeldException;
import io.holdfast.client.LockMode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;
import org.mockito.Answers;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.Ordered;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Mono;

/** Tests what {@link WithLock} does without a cluster: names, refusals and mocks. */
@SpringJUnitConfig({LockAnnotationConfiguration.class, LockAnnotationTest.Accounts.class})
class LockAnnotationTest {

    static class Opaque {}

    record Key(Object id) {}

    static class Accounts {

        @WithLock("'account' + #p0")
        long tokenFor(Object id) {
            return CurrentLock.token();
        }

        @WithLock(value = "#p0", mode = LockMode.S)
        Object all(Object names, Object result) {
            return result;
        }
    }

    @EnableTransactionManagement(order = Ordered.LOWEST_PRECEDENCE - 5)
    @EnableSchedulerLock(defaultLockAtMostFor = "1m")
    static class Jobs {

        @WithLock("'a'")
        @SchedulerLock(name = "b")
        @Transactional
        public void transactionalJob() {}

        @WithLock("'a'")
        @SchedulerLock(name = "b")
        public void plainJob() {}
    }

    @MockitoBean
    private HoldfastTemplate template;

    @Autowired
    private Accounts accounts;

    @Test
    void mockedTemplateReceivesTheNameAndCanFailTheCall() {
        assertThat(accounts.tokenFor(7)).isOne();
        verify(template).lock("account7");
        when(template.lock("account8")).thenThrow(LockHeldException.class);
        assertThatThrownBy(() -> accounts.tokenFor(8)).isInstanceOf(LockHeldException.class);
    }

    @Test
    void mockWithRealDefaultMethodsRunsTheAction() {
        var partial = mock(HoldfastTemplate.class, Answers.CALLS_REAL_METHODS);
        assertThat(partial.<Long>withLock("a", Duration.ZERO, token -> token)).isOne();
    }

    @Test
    void stubSuppliesTheTokenUntilItIsClosed() {
        try (var stub = CurrentLock.stub(42)) {
            assertThat(new Accounts().tokenFor(7)).isEqualTo(42);
        }
        try (var stub = CurrentLock.stub(43)) {
            assertThat(accounts.tokenFor(7)).isEqualTo(43);
        }
        assertThatThrownBy(CurrentLock::token).hasMessageContaining("CurrentLock.stub");
    }

    @Test
    void eachDistinctElementIsLocked() {
        accounts.all(List.of("a", Set.of("a", "b"), new long[] {3}), null);
        List.of("a", "b", "3").forEach(name -> verify(template).readLock(name));
        assertThatThrownBy(() -> accounts.all(List.of(), null)).hasMessageContaining("null or empty");
    }

    @Test
    void identityHashIsRefusedButSimilarTextIsNot() {
        for (var id : List.of(new Opaque(), new Key(new Opaque()), new Key(new byte[1]))) {
            assertThatThrownBy(() -> accounts.tokenFor(id)).hasMessageContaining("identity hash");
        }
        for (var id : List.of("ann.Lee@cafe.example", "image@deadbeef", "java.lang.String@1234", new Key(1))) {
            assertThat(accounts.tokenFor(id)).isOne();
        }
    }

    @Test
    void collectionThatIsJoinedIntoOneNameIsRefused() {
        assertThatThrownBy(() -> accounts.tokenFor(List.of(1, 2)))
                .hasMessageContaining("'account' + #p0 joins a collection");
    }

    @Test
    void incompleteResultsAreRefused() {
        assertThat(accounts.all("complete", CompletableFuture.completedStage(1)))
                .isNotNull();
        assertThatThrownBy(() -> accounts.all("future", new CompletableFuture<>()))
                .hasMessageContaining("join()");
        var partial = mock(HoldfastTemplate.class, Answers.CALLS_REAL_METHODS);
        assertThatThrownBy(() -> partial.withLock("mono", Duration.ZERO, token -> Mono.never()))
                .hasMessageContaining("block()");
    }

    @Test
    void adviceThatCannotEncloseTheLockFailsTheStartup() {
        new ApplicationContextRunner()
                .withUserConfiguration(LockAnnotationConfiguration.class, Jobs.class)
                .withBean(LockProvider.class, () -> configuration -> Optional.empty())
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("transactionalJob", "@EnableSchedulerLock(order"));
    }
}
