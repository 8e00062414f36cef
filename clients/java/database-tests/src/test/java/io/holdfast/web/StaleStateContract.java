package io.holdfast.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.spring.HoldfastAutoConfiguration;
import jakarta.persistence.EntityManager;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.Map;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.IsolationLevelDataSourceAdapter;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests that a warning is logged where a lock cannot prevent a lost update, and not for the safe alternatives. */
abstract class StaleStateContract extends WalletFixture {

    @BeforeEach
    void forgetEarlierWarnings() throws ClassNotFoundException {
        ((Set<?>) ReflectionTestUtils.getField(Class.forName("io.holdfast.spring.LockWarnings"), "LOGGED")).clear();
    }

    /** Inserts an entity, and returns a function that finds it. */
    private <S extends Stock> Supplier<S> insert(Class<S> type, S stock) {
        inTransaction(() -> entities.persist(stock));
        return () -> entities.find(type, stock.id);
    }

    @Test
    void savingAnEntityFromBeforeTheLockWarns(CapturedOutput output) {
        var detached = wallet();
        operations.add(id);
        locked(() -> {
            detached.cents++;
            wallets.save(detached);
        });
        assertThat(wallet().cents).isOne();
        assertThat(output).contains("A detached io.holdfast.web.Wallet was saved under the lock " + lock);
    }

    @Test
    void savingAnEntityFromUnderTheLockDoesNotWarn(CapturedOutput output) {
        holdfast.withLock(lock, WAIT, token -> {
            var detached = wallet();
            detached.cents++;
            locked(() -> wallets.save(detached));
            inTransaction(() -> entities.merge(new Wallet()));
            return wallets.save(wallets.save(new Wallet()));
        });
        assertThat(wallet().cents).isOne();
        assertThat(output).doesNotContain("A detached");
    }

    @Test
    void updateOfAnotherAttributeAfterTheLockWarns(CapturedOutput output) {
        var stock = insert(Stock.Plain.class, new Stock.Plain());
        relabelAfterTwoIncrements(stock);
        assertThat(stock.get().units).isOne();
        assertThat(output).contains("Plain.units is written both with and without a lock");
    }

    @Test
    void dynamicUpdateOfAnotherAttributeDoesNotWarn(CapturedOutput output) {
        var stock = insert(Stock.Dynamic.class, new Stock.Dynamic());
        relabelAfterTwoIncrements(stock);
        assertThat(stock.get().units).isEqualTo(2);
        assertThat(output).doesNotContain("Stock$Dynamic");
    }

    private void relabelAfterTwoIncrements(Supplier<? extends Stock> stock) {
        as(Caller.OPEN_IN_VIEW, () -> {
            locked(() -> stock.get().units++);
            start(() -> locked(() -> stock.get().units++)).join();
            inTransaction(() -> stock.get().label = "sold");
        });
    }

    @Test
    void changeThatIsSavedAfterTheLockWarns(CapturedOutput output) {
        as(Caller.OPEN_IN_VIEW, () -> {
            operations.add(id);
            assertThat(output).doesNotContain("unsaved changes");
            holdfast.withLock(lock, WAIT, token -> wallet().cents++);
            concurrently(() -> operations.add(id));
            wallets.save(wallet());
        });
        assertThat(wallet().cents).isEqualTo(2);
        assertThat(output).contains("Wallet has unsaved changes when the lock " + lock);
    }

    @Test
    void plainLockAfterAReadWarns(CapturedOutput output) {
        as(Caller.OPEN_IN_VIEW, () -> {
            var wallet = wallet();
            locked(() -> {});
            assertThat(output).doesNotContain("does not refresh");
            concurrently(() -> operations.add(id));
            var plain = holdfast.lock(lock);
            plain.lock();
            try {
                inTransaction(() -> wallet.cents++);
            } finally {
                plain.unlock();
            }
        });
        assertThat(wallet().cents).isOne();
        assertThat(output).contains("Wallet was loaded before the lock " + lock + ", which does not refresh");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lockInsideASnapshotWarns(boolean isDefaultOfDatabase, CapturedOutput output) {
        var source = new IsolationLevelDataSourceAdapter();
        source.setTargetDataSource(jdbc.getDataSource());
        var snapshots = new TransactionTemplate(new DataSourceTransactionManager(source));
        if (isDefaultOfDatabase) {
            source.setIsolationLevel(Connection.TRANSACTION_REPEATABLE_READ);
        } else {
            snapshots.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
        }
        Supplier<Long> cents =
                () -> new JdbcTemplate(source).queryForObject("SELECT cents FROM wallet WHERE id = ?", Long.class, id);
        holdfast.withLock(lock, WAIT, token -> snapshots.execute(status -> holdfast.lockForTransaction(lock, WAIT)));
        snapshots.executeWithoutResult(status -> {
            assertThat(cents.get()).isZero();
            concurrently(() -> operations.add(id));
            assertThat(output).doesNotContain("REPEATABLE READ");
            holdfast.lockForTransaction(lock, WAIT);
            assertThat(cents.get()).isZero();
        });
        assertThat(output).contains(lock + " was acquired inside a REPEATABLE READ transaction");
    }

    @ParameterizedTest
    @EnumSource
    void collectionModifiedBeforeTheLockWarns(Caller caller, CapturedOutput output) {
        as(caller, () -> {
            wallet().limits.put("weekly", 9);
            incrementTwice(() -> wallet().limits, "daily");
        });
        assertThat(wallet().limits).containsEntry("daily", 6);
        assertThat(output).contains("Wallet.limits was modified before a lock");
    }

    @ParameterizedTest
    @EnumSource
    void outdatedCollectionInsideAnEmbeddableWarns(Caller caller, CapturedOutput output) {
        var stock = insert(Stock.Shelved.class, new Stock.Shelved());
        as(caller, () -> {
            assertThat(stock.get().shelf.bins).hasSize(1);
            holdfast.withLock(lock + "/other", WAIT, token -> token);
            assertThat(output).doesNotContain("shelf.bins");
            incrementTwice(() -> stock.get().shelf.bins, "top");
        });
        inTransaction(() -> assertThat(stock.get().shelf.bins).containsEntry("top", 1));
        assertThat(output).contains("Shelved.shelf.bins is outdated");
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
    void changeThroughAReplacedReferenceWarns(Caller caller, CapturedOutput output) {
        as(caller, () -> {
            var limits = wallet().limits;
            var address = wallet().address;
            concurrently(() -> {
                wallet().limits.put("weekly", 9);
                wallet().address.city = "Rome";
                wallet().partner.address.city = "Rome";
            });
            locked(() -> {
                limits.put("monthly", 20);
                address.city = "Bern";
            });
        });
        assertThat(wallet().limits).containsOnlyKeys("daily", "weekly");
        assertThat(wallet().address.city).isEqualTo("Rome");
        assertThat(output)
                .contains("Wallet.limits of ID " + id + " was modified through a reference")
                .contains("Wallet.address of ID " + id + " was modified through a reference")
                .doesNotContain("of ID " + wallet().partner.id);
    }

    private void incrementTwice(Supplier<Map<String, Integer>> counts, String key) {
        Runnable increment = () -> locked(() -> counts.get().merge(key, 1, Integer::sum));
        start(increment).join();
        increment.run();
    }

    @Test
    void secondLevelCacheWarns(CapturedOutput output) {
        var stock = insert(Stock.Cached.class, new Stock.Cached());
        long stockId = stock.get().id;
        var factory = new LocalContainerEntityManagerFactoryBean();
        factory.setDataSource(jdbc.getDataSource());
        factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        factory.setManagedTypes(PersistenceManagedTypes.of(Stock.Cached.class.getName()));
        factory.setJpaPropertyMap(application
                .getBean(LocalContainerEntityManagerFactoryBean.class)
                .getJpaPropertyMap());
        factory.setJpaPropertyMap(Map.of(
                "hibernate.hbm2ddl.auto", "none", "hibernate.cache.region.factory_class", new LocalRegionFactory()));
        IntSupplier units = () -> {
            try (var manager = factory.getObject().createEntityManager()) {
                return manager.find(Stock.Cached.class, stockId).units;
            }
        };
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
                .withPropertyValues("holdfast.client.nodes=" + server.addresses()[0])
                .withBean(LocalContainerEntityManagerFactoryBean.class, () -> factory)
                .run(secondInstance -> {
                    assertThat(secondInstance).hasNotFailed();
                    assertThat(units.getAsInt()).isZero();
                    locked(() -> stock.get().units++);
                    assertThat(output).doesNotContain("second-level cache");
                    locked(() -> assertThat(units.getAsInt()).isZero());
                });
        assertThat(output).contains("Cached is read under a lock and uses the second-level cache");
    }

    @Test
    void otherProviderWarns(CapturedOutput output) {
        var manager = (EntityManager) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {EntityManager.class}, (proxy, method, arguments) -> proxy);
        TransactionSynchronizationManager.bindResource(this, new EntityManagerHolder(manager));
        try {
            holdfast.withLock(lock, WAIT, token -> token);
        } finally {
            TransactionSynchronizationManager.unbindResource(this);
        }
        assertThat(output).contains("only Hibernate's entities are refreshed");
    }
}
