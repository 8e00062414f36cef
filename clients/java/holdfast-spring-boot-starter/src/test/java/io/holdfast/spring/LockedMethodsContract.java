package io.holdfast.spring;

import static io.holdfast.client.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.GrantLostException;
import io.holdfast.client.Holdfast;
import io.holdfast.client.LockHeldException;
import io.holdfast.client.LockMode;
import io.holdfast.client.LockOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests how locks and sends are ordered with transactions. */
abstract class LockedMethodsContract extends SharedContextContract {

    interface Store<T> {

        void update(T id, Runnable work);
    }

    static class NameStore implements Store<String> {

        @Override
        @WithLock(value = "#p0", waitFor = "${store.wait:0s}")
        @Transactional
        public void update(String id, Runnable work) {
            work.run();
        }
    }

    static class Reports {

        @WithLock(value = "#p0", waitFor = "0s")
        void merge(List<String> names, Runnable work) {
            work.run();
        }

        @WithLock(value = "'reports/' + #p0.![#this.trim()][0]", mode = LockMode.S)
        void read(List<String> ids, Runnable work) {
            work.run();
        }
    }

    @EnableTransactionManagement
    static class Application {}

    private final FakeTransactions manager = new FakeTransactions();
    private final TransactionTemplate transactions = new TransactionTemplate(manager);
    private final List<Object> seen = new ArrayList<>();

    @Override
    ApplicationContextRunner configure(ApplicationContextRunner application) {
        return application
                .withUserConfiguration(Application.class, NameStore.class, Reports.class)
                .withBean(FakeTransactions.class, () -> manager)
                .withPropertyValues(
                        "holdfast.client.name-prefix=app/",
                        "holdfast.client.queues[0].name=deferred",
                        "holdfast.client.queues[1].name=immediate");
    }

    @BeforeEach
    void reset() {
        seen.clear();
        manager.failsToCommit = false;
    }

    @SuppressWarnings("unchecked")
    private void update(String id, Runnable work) {
        context.getBean(Store.class).update(id, work);
    }

    private void inTransaction(Runnable work) {
        transactions.executeWithoutResult(status -> work.run());
    }

    private static void afterCommit(Runnable action) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                action.run();
            }
        });
    }

    private boolean isHeld(String name) {
        return template.lock(name).isHeld();
    }

    private void lose(String name) {
        node().server.forceRelease("app/" + name);
        eventually(() -> !isHeld(name));
    }

    /** The ways to run work in a transaction under the lock. */
    private List<Consumer<Runnable>> styles(String name) {
        return List.of(
                work -> update(name, work),
                work -> inTransaction(() -> {
                    update(name, () -> {});
                    update(name, () -> {});
                    work.run();
                }),
                work -> inTransaction(() -> {
                    template.lockForTransaction(name, WAIT);
                    work.run();
                }),
                work -> inTransaction(() -> {
                    for (int time = 0; time < 2; time++) {
                        assertThat(template.lock(name).tryLock()).isTrue();
                        template.lock(name).unlock();
                    }
                    work.run();
                }),
                work -> {
                    assertThat(template.lock(name).tryLock()).isTrue();
                    inTransaction(() -> {
                        template.lock(name).unlock();
                        work.run();
                    });
                },
                work -> template.withLock(name, WAIT, token -> {
                    update(name + "/inner", work);
                    return token;
                }));
    }

    @Test
    void lockIsHeldUntilTheTransactionCompletes() {
        for (var style : styles("held")) {
            style.accept(() -> afterCommit(() -> seen.add(isHeld("held"))));
            assertThat(isHeld("held")).isFalse();
            assertThatThrownBy(() -> style.accept(() -> Integer.parseInt("x")))
                    .isInstanceOf(NumberFormatException.class);
            assertThat(isHeld("held")).isFalse();
        }
        assertThat(seen).hasSize(6).containsOnly(true);
    }

    @Test
    void lostLockPreventsTheCommit() {
        for (var style : styles("lost")) {
            Runnable work = () -> {
                afterCommit(() -> seen.add("committed"));
                lose("lost");
            };
            assertThatThrownBy(() -> style.accept(work)).isInstanceOf(GrantLostException.class);
        }
        assertThat(seen).isEmpty();
    }

    @Test
    void lossIsThrownWithoutATransactionAndLoggedAfterACommit() {
        LongFunction<Long> losing = token -> {
            lose("late");
            return token;
        };
        assertThatThrownBy(() -> template.withLock("late", WAIT, losing)).isInstanceOf(GrantLostException.class);
        try (var log = new CapturedLog(WithLock.class)) {
            update("late", () -> afterCommit(() -> lose("late")));
            assertThat(log.containing("app/late")).hasSize(1);
        }
    }

    @Test
    void currentLockIsTheInnermost() {
        update("outer", () -> {
            update("inner", () -> seen.add(CurrentLock.get().name()));
            seen.add(CurrentLock.token() == template.lock("outer").token());
        });
        assertThat(seen).containsExactly("app/inner", true);
        assertThatThrownBy(CurrentLock::token).hasMessageContaining("not in a @WithLock method");
    }

    @Test
    void sharedHolderAdmitsOnlyReaders() throws InterruptedException {
        var locks = context.getBean(Holdfast.class).locks();
        try (var hold = locks.acquire("app/reports/7", LockOptions.atOnce().mode(LockMode.S))) {
            context.getBean(Reports.class).read(List.of(" 7"), () -> seen.add(CurrentLock.token()));
            template.withLock("reports/7", LockMode.S, WAIT, seen::add);
            assertThatThrownBy(() -> update("reports/7", seen::clear)).isInstanceOf(LockHeldException.class);
            assertThat(seen).containsExactly(hold.token(), hold.token());
        }
    }

    @Test
    void severalLocksAreReentrantAndAllReleasedDespiteALoss() {
        Runnable work = () -> {
            seen.add(CurrentLock.get().name());
            seen.add(CurrentLock.token("set/a") == template.withLock("set/a", WAIT, token -> token));
            lose("set/a");
        };
        assertThatThrownBy(() -> context.getBean(Reports.class).merge(List.of("set/b", "set/a"), work))
                .isInstanceOf(GrantLostException.class);
        assertThat(seen).containsExactly("app/set/b", true);
        assertThat(isHeld("set/b")).isFalse();
    }

    @Test
    void noLockIsKeptIfOneOfSeveralIsUnavailable() throws InterruptedException {
        try (var hold = context.getBean(Holdfast.class).locks().acquire("app/pair/b", LockOptions.atOnce())) {
            assertThatThrownBy(() -> context.getBean(Reports.class).merge(List.of("pair/a", "pair/b"), () -> {}))
                    .isInstanceOf(LockHeldException.class);
            assertThat(isHeld("pair/a")).isFalse();
        }
    }

    @Test
    void invalidCallsAreRefused() {
        assertThatThrownBy(() -> update(null, () -> {})).hasMessageContaining("is null or empty");
        assertThatThrownBy(() -> template.lockForTransaction("a", WAIT)).hasMessageContaining("no transaction");
        assertThatThrownBy(() -> inTransaction(() -> template.sendAfterCommit("deferred", null)))
                .hasMessageContaining("must not be null");
    }

    @Test
    void deferredMessagesAreSentOnlyAfterADefiniteCommit() throws InterruptedException {
        Consumer<String> send = body ->
                template.sendAfterCommit("deferred", template.message(body).group("g"));
        send.accept("immediate");
        try (var log = new CapturedLog(HoldfastTemplate.class)) {
            inTransaction(() -> {
                template.sendAfterCommit("undeclared", "lost");
                send.accept("outer");
                inTransaction(() -> send.accept("inner"));
                afterCommit(() -> send.accept("callback"));
            });
            assertThat(log.containing("not sent to undeclared")).hasSize(1);
        }
        manager.failsToCommit = true;
        assertThatThrownBy(() -> inTransaction(() -> send.accept("unknown"))).hasMessage("connection lost");
        assertThat(context.getBean(Holdfast.class).queue("deferred").receive(10, WAIT))
                .extracting(message -> message.body().text())
                .containsExactly("immediate", "inner", "outer", "callback");
    }

    @Test
    void sendIsRefusedAndUnlockIsDeferredOnlyWhileATransactionMayWrite() throws InterruptedException {
        inTransaction(() -> {
            assertThatThrownBy(() -> template.send("immediate", ""))
                    .hasMessageContainingAll("sendAfterCommit", "sendNow");
            assertThatThrownBy(() -> template.sendAll("immediate", List.of(""))).hasMessageContaining("sendAllNow");
            assertThatThrownBy(() -> template.publish("news", "a", "")).hasMessageContaining("publishAfterCommit");
            assertThatThrownBy(() -> template.topic("news")).hasMessageContaining("publishNow");
            template.sendNow("immediate", "now");
        });
        Consumer<String> effects = body -> {
            template.send("immediate", body);
            assertThat(template.lock("immediate").tryLock()).isTrue();
            template.lock("immediate").unlock();
            assertThat(isHeld("immediate")).isFalse();
        };
        inTransaction(() -> afterCommit(() -> effects.accept("callback")));
        var reader = new TransactionTemplate(manager);
        reader.setReadOnly(true);
        reader.executeWithoutResult(status -> effects.accept("read-only"));
        assertThat(context.getBean(Holdfast.class).queue("immediate").receive(10, WAIT))
                .extracting(message -> message.body().text())
                .containsExactlyInAnyOrder("now", "callback", "read-only");
    }
}
