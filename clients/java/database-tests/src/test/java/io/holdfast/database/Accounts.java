package io.holdfast.database;

import io.holdfast.spring.HoldfastTemplate;
import io.holdfast.spring.WithLock;
import jakarta.persistence.EntityManager;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** Updates and caches balances through JPA. */
@Component
class Accounts {

    private final EntityManager entities;
    private final HoldfastTemplate holdfast;

    Accounts(EntityManager entities, HoldfastTemplate holdfast) {
        this.entities = entities;
        this.holdfast = holdfast;
    }

    @WithLock("'accounts/' + #payment.account")
    @Transactional
    public void book(Payment payment) {
        entities.find(Account.class, payment.account()).cents += payment.cents();
        holdfast.sendAfterCommit("receipts", payment);
    }

    @Cacheable(cacheNames = "balances", sync = true)
    public long balance(long id) {
        return entities.find(Account.class, id).cents;
    }

    @CachePut(cacheNames = "balances", key = "#id")
    @Transactional
    public long setBalance(long id, long cents) {
        entities.find(Account.class, id).cents = cents;
        return cents;
    }
}
