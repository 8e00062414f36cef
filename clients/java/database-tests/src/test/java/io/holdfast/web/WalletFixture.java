package io.holdfast.web;

import io.holdfast.client.ServerCluster;
import io.holdfast.spring.HoldfastTemplate;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Gives each test a wallet, and runs code in transactions and under its lock. */
abstract class WalletFixture {

    /** The reason why a persistence context is older than the lock. */
    enum Caller {
        OPEN_IN_VIEW,
        TRANSACTION
    }

    static final Duration WAIT = Duration.ofMinutes(2);

    @Autowired
    ApplicationContext application;

    @Autowired
    Wallets wallets;

    @Autowired
    WalletOperations operations;

    @Autowired
    HoldfastTemplate holdfast;

    @Autowired
    TransactionTemplate transactions;

    @Autowired
    EntityManager entities;

    @Autowired
    JdbcTemplate jdbc;

    ServerCluster server;
    long id;
    String lock;

    @BeforeEach
    void createWallet() throws IOException {
        server = SharedNode.get();
        var wallet = new Wallet();
        wallet.partner = new Wallet();
        wallet.cards.add(wallet.newCard());
        id = wallets.save(wallet).id;
        lock = "wallets/" + id;
    }

    Wallet wallet() {
        return wallets.findById(id).orElseThrow();
    }

    void inTransaction(Runnable work) {
        transactions.executeWithoutResult(status -> work.run());
    }

    void locked(Runnable work) {
        holdfast.withLock(lock, WAIT, token -> {
            inTransaction(work);
            return token;
        });
    }

    static CompletableFuture<Void> start(Runnable work) {
        return CompletableFuture.runAsync(work, task -> new Thread(task).start());
    }

    void concurrently(Runnable work) {
        start(() -> inTransaction(work)).join();
    }

    static void repeatInParallel(int times, Runnable... tasks) {
        Stream.of(tasks)
                .map(task -> start(() -> Collections.nCopies(times, task).forEach(Runnable::run)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    void as(Caller caller, Runnable work) {
        if (caller == Caller.TRANSACTION) {
            inTransaction(work);
            return;
        }
        var factory = application.getBean(EntityManagerFactory.class);
        try (var manager = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(manager));
            work.run();
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }
}
