package io.holdfast.web;

import static io.holdfast.client.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.GrantLostException;
import io.holdfast.client.LockHeldException;
import io.holdfast.spring.CurrentLock;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests locks together with persistence contexts and database transactions. */
abstract class WebLocksContract extends WalletFixture {

    private void loseLock() {
        server.forceRelease(lock);
        eventually(() -> !holdfast.lock(lock).isHeld());
    }

    @Test
    void controllerThatReadsBeforeTheLockKeepsEveryUpdate() {
        var client = HttpClient.newHttpClient();
        var port = application.getEnvironment().getProperty("local.server.port");
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/wallets/" + id))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        Runnable pay = () -> assertThat(client.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                        .join()
                        .statusCode())
                .isEqualTo(200);
        repeatInParallel(50, pay, pay, pay, pay);
        assertThat(wallet().cents).isEqualTo(200);
    }

    @ParameterizedTest
    @EnumSource
    void refreshKeepsPendingChanges(Caller caller) {
        as(caller, () -> {
            var wallet = wallet();
            wallet.holder = "Bob";
            wallet.partner.holder = "Cy";
            wallet.address.city = "Rome";
            wallet.cards.get(0).uses++;
            wallet.cards.add(wallet.newCard());
            wallet.limits.put("weekly", 9);
            concurrently(() -> wallet().cents++);
            operations.add(id);
        });
        inTransaction(() -> {
            var wallet = wallet();
            assertThat(wallet.cents).isEqualTo(2);
            assertThat(List.of(wallet.holder, wallet.partner.holder, wallet.address.city))
                    .containsExactly("Bob", "Cy", "Rome");
            assertThat(wallet.cards).extracting(card -> card.uses).containsExactlyInAnyOrder(1, 0);
            assertThat(wallet.limits).containsOnlyKeys("daily", "weekly");
        });
    }

    @ParameterizedTest
    @EnumSource
    void refreshKeepsAdditionsToAnUnloadedCollection(Caller caller) {
        as(caller, () -> {
            var wallet = wallet();
            wallet.cards.add(wallet.newCard());
            concurrently(() -> wallet().cents++);
            operations.add(id);
        });
        inTransaction(() -> assertThat(wallet().cards).hasSize(2));
    }

    @ParameterizedTest
    @EnumSource
    void referencesToUnchangedPartsRemainUsable(Caller caller) {
        as(caller, () -> {
            var wallet = wallet();
            var address = wallet.address;
            var cards = wallet.cards;
            var limits = wallet.limits;
            var deliveries = wallet.deliveries;
            assertThat(cards).hasSameSizeAs(deliveries);
            concurrently(() -> wallet().cents++);
            locked(() -> {
                address.city = "Rome";
                cards.clear();
                limits.clear();
                deliveries.clear();
            });
        });
        inTransaction(() -> {
            var wallet = wallet();
            assertThat(wallet.cents).isOne();
            assertThat(wallet.address.city).isEqualTo("Rome");
            assertThat(List.of(wallet.cards, wallet.limits.keySet(), wallet.deliveries))
                    .allMatch(Collection::isEmpty);
        });
    }

    @ParameterizedTest
    @EnumSource
    void changedCollectionsAndAssociationsAreRefreshed(Caller caller) {
        as(caller, () -> {
            var wallet = wallet();
            var removed = wallet.cards.get(0);
            var partner = wallet.partner;
            concurrently(() -> {
                var other = wallet();
                other.cards.clear();
                other.cards.addAll(List.of(other.newCard(), other.newCard()));
                other.limits.put("daily", 6);
                other.partner.address.city = "Rome";
                other.partner.partner = new Wallet();
            });
            locked(() -> {
                assertThat(wallet.cards).hasSize(2).doesNotContain(removed);

                assertThat(partner.address.city).isEqualTo("Rome");
                assertThat(partner.partner).isNotNull();
                wallet.limits.merge("daily", 1, Integer::sum);
                wallet.cards.remove(0);
            });
        });
        inTransaction(() -> assertThat(wallet().cards).hasSize(1));
        assertThat(wallet().limits).containsEntry("daily", 7);
    }

    @ParameterizedTest
    @EnumSource
    void updateOfADeletedEntityFails(Caller caller) {
        assertThatThrownBy(() -> as(caller, () -> {
                    assertThat(wallet().cards).hasSize(1);
                    concurrently(() -> wallets.deleteById(id));
                    operations.add(id);
                }))
                .isInstanceOf(OptimisticLockingFailureException.class);
    }

    @ParameterizedTest
    @EnumSource
    void entityBehindAProxyIsRefreshed(Caller caller) {
        as(caller, () -> {
            var proxy = entities.getReference(Wallet.class, id);
            inTransaction(proxy::validate);
            concurrently(() -> wallet().cents++);
            locked(() -> {
                assertThat(wallet()).isSameAs(proxy);
                proxy.newCard().wallet.cents++;
            });
        });
        assertThat(wallet().cents).isEqualTo(2);
    }

    @Test
    void conflictingModificationBeforeTheLockIsRefusedAndDiscarded() {
        inTransaction(() -> {
            wallet().cents = 10;
            concurrently(() -> wallet().cents++);
            assertThatThrownBy(() -> operations.add(id))
                    .isInstanceOf(OptimisticLockingFailureException.class)
                    .hasMessageContaining("Wallet.cents of ID " + id + " was modified before a lock");
            assertThat(holdfast.lock(lock).isHeld()).isFalse();
        });
        assertThat(wallet().cents).isOne();
    }

    @Test
    void versionedEntityStillReportsItsConflict() {
        var voucher = new Wallet.Voucher();
        inTransaction(() -> {
            entities.persist(voucher);
            wallet().cards.get(0).voucher = voucher;
        });
        as(Caller.OPEN_IN_VIEW, () -> {
            var loaded = entities.find(Wallet.Voucher.class, voucher.id);
            assertThat(wallet().cards).hasSize(1);
            concurrently(() -> entities.find(Wallet.Voucher.class, voucher.id).uses++);
            assertThatThrownBy(() -> locked(() -> loaded.uses++)).isInstanceOf(OptimisticLockingFailureException.class);
        });
    }

    @Test
    void entityWithAJoinOnANaturalKeyIsRefreshed() {
        inTransaction(() -> wallet().cards.get(0).voucher = entities.merge(new Wallet.Voucher()));
        as(Caller.OPEN_IN_VIEW, () -> {
            var card = wallet().cards.get(0);
            concurrently(() -> wallet().cards.get(0).uses++);
            locked(() -> assertThat(card.uses).isOne());
            concurrently(() -> wallet().cards.clear());
            assertThatThrownBy(() -> locked(() -> card.uses++)).isInstanceOf(OptimisticLockingFailureException.class);
        });
    }

    @Test
    void largeContextIsRefreshed() {
        inTransaction(() -> {
            Stream.generate(wallet()::newCard).limit(150).forEach(entities::persist);
            entities.flush();
            operations.add(id);
        });
        as(Caller.OPEN_IN_VIEW, () -> {
            var cards = wallet().cards;
            assertThat(cards).hasSize(151);
            concurrently(() -> wallet().cards.forEach(card -> card.uses++));
            locked(() -> cards.forEach(card -> card.uses++));
        });
        inTransaction(
                () -> assertThat(wallet().cards).extracting(card -> card.uses).containsOnly(2));
    }

    @Test
    void oppositeTransfersExcludeEachOtherAndSingleLocks() {
        long partner = wallet().partner.id;
        jdbc.update("UPDATE wallet SET cents = 100 WHERE id IN (?, ?)", id, partner);
        repeatInParallel(
                20,
                () -> operations.transfer(id, partner, 1),
                () -> operations.transfer(partner, id, 3),
                () -> operations.add(id));
        assertThat(List.of(wallet().cents, wallet().partner.cents)).containsExactly(160L, 60L);
    }

    @Test
    void lossWhileTheFlushWaitsForARowRollsBack() {
        var loss = new CompletableFuture<Object>();
        var holder = transactions.execute(status -> {
            jdbc.update("UPDATE wallet SET cents = 10 WHERE id = ?", id);
            var blocked = start(() -> locked(() -> {
                CurrentLock.get().onLost(loss::complete);
                wallet().cents++;
            }));
            eventually(() -> !jdbc.queryForList(
                            "SELECT pid FROM pg_locks WHERE pg_backend_pid() = ANY(pg_blocking_pids(pid))")
                    .isEmpty());
            server.forceRelease(lock);
            eventually(loss::isDone);
            return blocked;
        });
        assertThatThrownBy(holder::join).hasCauseInstanceOf(GrantLostException.class);
        assertThat(wallet().cents).isEqualTo(10);
    }

    @Test
    void lossOfALockFromABeforeCommitCallbackRollsBack() {
        var callback = new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
                operations.add(id);
                loseLock();
            }
        };
        assertThatThrownBy(
                        () -> inTransaction(() -> TransactionSynchronizationManager.registerSynchronization(callback)))
                .isInstanceOf(GrantLostException.class);
        assertThat(wallet().cents).isZero();
    }

    @Test
    void lossOfASuspendedTransactionsLockRollsBack() {
        var inner = new TransactionTemplate(transactions.getTransactionManager());
        inner.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        assertThatThrownBy(() -> inTransaction(() -> {
                    holdfast.lockForTransaction(lock, WAIT);
                    inner.executeWithoutResult(status -> {
                        wallet().cents++;
                        loseLock();
                    });
                }))
                .isInstanceOf(GrantLostException.class);
        assertThat(wallet().cents).isZero();
    }

    @Test
    void readOnlyTransactionIsNotFlushed() {
        var reader = new TransactionTemplate(transactions.getTransactionManager());
        reader.setReadOnly(true);
        as(Caller.OPEN_IN_VIEW, () -> {
            wallet().cents++;
            holdfast.withLock(lock, WAIT, token -> reader.execute(status -> wallet().cents++));
        });
        assertThat(wallet().cents).isZero();
    }

    @Test
    void failedFlushThrowsTheSameExceptionAsWithoutALock() {
        for (var style : List.<Consumer<Runnable>>of(this::inTransaction, this::locked)) {
            as(Caller.OPEN_IN_VIEW, () -> {
                assertThatThrownBy(() -> style.accept(() -> wallet().holder = "x".repeat(300)))
                        .isInstanceOf(DataIntegrityViolationException.class);
                assertThatThrownBy(() -> style.accept(() -> wallet().cents = -1))
                        .isInstanceOf(TransactionSystemException.class)
                        .hasRootCauseMessage("overdrawn");
                operations.add(id);
            });
        }
        assertThat(wallet().cents).isEqualTo(2);
    }

    @Test
    void retryAcquiresTheLockAgain() {
        var tokens = new ArrayList<Long>();
        operations.retry(lock, () -> {
            tokens.add(CurrentLock.token());
            wallet().cents++;
            if (tokens.size() == 1) {
                loseLock();
            }
        });
        assertThat(tokens).hasSize(2).doesNotHaveDuplicates();
        assertThat(wallet().cents).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/other"})
    void retryDoesNotRunAfterTheCallersLockIsLost(String suffix) {
        var runs = new AtomicInteger();
        assertThatThrownBy(() -> holdfast.withLock(lock, WAIT, token -> {
                    loseLock();
                    operations.retry(lock + suffix, runs::incrementAndGet);
                    return token;
                }))
                .isInstanceOf(GrantLostException.class);
        assertThat(runs).hasValue(0);
    }

    @Test
    void simultaneousTriggerOfAJobIsSkipped() {
        var runs = new AtomicInteger();
        operations.job(() -> {
            runs.incrementAndGet();
            start(() -> operations.job(runs::incrementAndGet)).join();
        });
        assertThat(runs).hasValue(1);
    }

    @Test
    void asyncMethodHoldsTheLockUntilItsFutureCompletes() throws Exception {
        var work = new CompletableFuture<Boolean>();
        var result = operations.async(lock, work);
        eventually(() -> work.getNumberOfDependents() > 0);
        try {
            assertThatThrownBy(() -> holdfast.withLock(lock, Duration.ZERO, token -> token))
                    .isInstanceOf(LockHeldException.class);
        } finally {
            work.complete(true);
        }
        assertThat(result.get()).isTrue();
        operations.add(id);
    }
}
