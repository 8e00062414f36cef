package io.holdfast.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import jakarta.persistence.EntityManager;
import java.sql.Connection;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.SessionEventListener;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.IsolationLevelDataSourceAdapter;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests that state from before a lock or a cache miss is refreshed or refused. */
abstract class StaleStateContract extends WalletFixture {

    @ParameterizedTest
    @EnumSource
    void entityFromBeforeAnEvictionIsNotCached(Caller caller) {
        as(caller, () -> {
            wallet();
            concurrently(() -> operations.deposit(id));
            assertThat(operations.cents(id)).isZero();
        });
        as(caller, () -> {
            wallet();
            assertThat(operations.cents(id)).isOne();
        });
        jdbc.update("UPDATE wallet SET cents = 9 WHERE id = ?", id);
        assertThat(operations.cents(id)).as("the cached value").isOne();
    }

    @Test
    void snapshotFromBeforeAnEvictionIsNotCached() {
        var snapshots = new TransactionTemplate(transactions.getTransactionManager());
        snapshots.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
        snapshots.executeWithoutResult(status -> {
            jdbc.queryForList("SELECT id FROM wallet WHERE id = ?", id);
            concurrently(() -> operations.deposit(id));
            assertThat(operations.cents(id)).isZero();
        });
        assertThat(operations.cents(id)).isOne();
    }

    @Test
    void changeThatIsUnsavedAtTheReleaseIsRefused() {
        as(Caller.OPEN_IN_VIEW, () -> {
            assertThatThrownBy(() -> holdfast.withLock(lock, WAIT, token -> wallet().cents++))
                    .hasMessageContaining("Wallet has unsaved changes when the lock " + lock);
            assertThat(holdfast.lock(lock).isHeld()).isFalse();
        });
    }

    @ParameterizedTest
    @EnumSource
    void plainLockAfterAReadKeepsEveryUpdate(Caller caller) {
        Runnable deposit = () -> as(caller, () -> {
            var wallet = wallet();
            inTransaction(() -> {
                var plain = holdfast.lock(lock);
                plain.lock();
                try {
                    wallet.cents++;
                } finally {
                    plain.unlock();
                }
            });
        });
        repeatInParallel(10, deposit, deposit, deposit);
        assertThat(wallet().cents).isEqualTo(30);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lockInsideASnapshotIsRefused(boolean isDefaultOfDatabase) {
        var source = new IsolationLevelDataSourceAdapter();
        source.setTargetDataSource(jdbc.getDataSource());
        var snapshots = new TransactionTemplate(new DataSourceTransactionManager(source));
        if (isDefaultOfDatabase) {
            source.setIsolationLevel(Connection.TRANSACTION_REPEATABLE_READ);
        } else {
            snapshots.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
        }
        holdfast.withLock(lock, WAIT, token -> snapshots.execute(status -> holdfast.lockForTransaction(lock, WAIT)));
        assertThatThrownBy(() -> snapshots.execute(status -> holdfast.lockForTransaction(lock, WAIT)))
                .hasMessageContainingAll("REPEATABLE READ", lock, "outermost", "READ_COMMITTED");
    }

    @Test
    void secondDataSourceThatASuspensionHasDisconnectedIsIgnored() {
        var second = new JdbcTemplate(new DelegatingDataSource(jdbc.getDataSource()));
        var inner = new TransactionTemplate(transactions.getTransactionManager());
        inner.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        inTransaction(() -> {
            second.execute("SELECT 1");
            inner.executeWithoutResult(status -> wallet());
            assertThat(operations.cents(id)).isZero();
            operations.add(id);
        });
        assertThat(wallet().cents).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void collectionModifiedBeforeTheLockIsRefusedIfItIsOutdated(Caller caller) {
        assertThatThrownBy(() -> as(caller, () -> {
                    wallet().limits.put("weekly", 9);
                    incrementTwice(() -> wallet().limits, "daily");
                }))
                .isInstanceOf(OptimisticLockingFailureException.class)
                .hasMessageContaining("Wallet.limits of ID " + id + " was modified before a lock");
        assertThat(wallet().limits).isEqualTo(Map.of("daily", 6));
    }

    @ParameterizedTest
    @EnumSource
    void outdatedCollectionInsideAnEmbeddableIsRefused(Caller caller) {
        var stock = new Stock();
        inTransaction(() -> entities.persist(stock));
        Supplier<Map<String, Integer>> bins = () -> entities.find(Stock.class, stock.id).shelf.bins;
        as(caller, () -> {
            assertThat(bins.get()).hasSize(1);
            holdfast.withLock(lock + "/other", WAIT, token -> token);
            assertThatThrownBy(() -> incrementTwice(bins, "top"))
                    .hasMessageContainingAll("Stock.shelf.bins", "is outdated");
        });
    }

    @Test
    void collectionOfAWrittenEntityIsRefreshed() {
        inTransaction(() -> {
            wallet().holder = "Bob";
            entities.flush();
            incrementTwice(() -> wallet().limits, "daily");
        });
        assertThat(wallet().limits).containsEntry("daily", 7);
        assertThat(wallet().holder).isEqualTo("Bob");
    }

    @ParameterizedTest
    @EnumSource
    void changeThroughAReplacedReferenceFailsTheCommit(Caller caller) {
        Map.<String, Function<Wallet, Runnable>>of(
                        "limits", wallet -> wallet.limits::clear,
                        "address",
                                wallet -> {
                                    var address = wallet.address;
                                    return () -> address.city = "Bern";
                                })
                .forEach((property, reference) -> assertThatThrownBy(() -> as(caller, () -> {
                            var change = reference.apply(wallet());
                            concurrently(() -> {
                                wallet().limits.put(property, 9);
                                wallet().address.city = property;
                            });
                            locked(change);
                        }))
                        .isInstanceOf(OptimisticLockingFailureException.class)
                        .hasMessageContaining(property + " of ID " + id + " was modified through a reference"));
    }

    private void incrementTwice(Supplier<Map<String, Integer>> counts, String key) {
        Runnable increment = () -> locked(() -> counts.get().merge(key, 1, Integer::sum));
        start(increment).join();
        increment.run();
    }

    @Test
    void unchangedEntitiesOfOneClassShareAQuery() {
        var ids = Stream.generate(() -> wallets.save(new Wallet()).id).limit(20).toList();
        as(Caller.OPEN_IN_VIEW, () -> {
            var loaded = wallets.findAllById(ids);
            var queries = new AtomicInteger();
            entities.unwrap(Session.class).addEventListeners(new SessionEventListener() {
                private static final long serialVersionUID = 1;

                @Override
                public void jdbcExecuteStatementStart() {
                    queries.incrementAndGet();
                }
            });
            locked(() -> {});
            assertThat(queries)
                    .as("one for the rows, and one for each eager collection")
                    .hasValue(1 + ids.size());

            concurrently(() -> {
                wallets.findById(loaded.get(0).id).orElseThrow().partner = wallet();
                wallets.findById(loaded.get(1).id).orElseThrow().address.city = "Bern";
                wallets.findById(loaded.get(2).id).orElseThrow().holder = null;
            });
            locked(() -> {});
            assertThat(loaded.get(0).partner.id).isEqualTo(id);
            assertThat(loaded.get(1).address.city).isEqualTo("Bern");
            assertThat(loaded.get(2).holder).isNull();
        });
    }

    @Test
    void otherProviderIsRefused() {
        var manager = mock(EntityManager.class);
        when(manager.isOpen()).thenReturn(true);
        TransactionSynchronizationManager.bindResource(this, new EntityManagerHolder(manager));
        try {
            assertThatThrownBy(() -> holdfast.withLock(lock, WAIT, token -> token))
                    .hasMessageContaining("only Hibernate's entities");
        } finally {
            TransactionSynchronizationManager.unbindResource(this);
        }
    }
}
