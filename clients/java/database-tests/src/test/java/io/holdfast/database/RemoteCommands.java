package io.holdfast.database;

import io.holdfast.spring.QueueListener;
import jakarta.persistence.EntityManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.context.annotation.Profile;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Lets the test act in the second process. */
@Component
@Profile("second")
class RemoteCommands {

    static final int CRASH_EXIT_CODE = 42;

    private final EntityManager entities;
    private final Accounts accounts;
    private final Outbox outbox;

    RemoteCommands(EntityManager entities, Accounts accounts, Outbox outbox) {
        this.entities = entities;
        this.accounts = accounts;
        this.outbox = outbox;
    }

    @QueueListener("read")
    @SendTo("results")
    long read(long account) {
        return accounts.balance(account);
    }

    @QueueListener("increment")
    @SendTo("results")
    @CacheEvict("balances")
    @Transactional
    long increment(long account) {
        return ++entities.find(Account.class, account).cents;
    }

    @QueueListener("crash")
    @Transactional
    void payAndCrashAfterTheCommit(Payment payment) {
        outbox.pay(0, payment);
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                Runtime.getRuntime().halt(CRASH_EXIT_CODE);
            }
        });
    }
}
