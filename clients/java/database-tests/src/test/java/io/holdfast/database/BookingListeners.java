package io.holdfast.database;

import io.holdfast.spring.QueueListener;
import io.holdfast.spring.WithLock;
import jakarta.persistence.EntityManager;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** The listeners that both processes run. They record which process booked a payment. */
@Component
class BookingListeners {

    private final EntityManager entities;
    private final JdbcTemplate jdbc;
    private final Accounts accounts;

    BookingListeners(EntityManager entities, JdbcTemplate jdbc, Accounts accounts) {
        this.entities = entities;
        this.jdbc = jdbc;
        this.accounts = accounts;
    }

    @QueueListener(value = "own-transaction", concurrency = 4)
    @WithLock("'accounts/' + #payment.account")
    @Transactional
    void lockAroundTransaction(Payment payment) {
        entities.find(Account.class, payment.account()).cents += payment.cents();
        record(payment);
    }

    @QueueListener(value = "outer-transaction", concurrency = 4)
    @Transactional
    void lockInsideTransaction(Payment payment) {
        accounts.book(payment);
        record(payment);
    }

    private void record(Payment payment) {
        jdbc.update(
                "INSERT INTO booking VALUES (?, ?, ?)",
                payment.id(),
                payment.account(),
                ProcessHandle.current().pid());
    }

    /** Has no effect if the receipt arrives before the booking is committed. */
    @QueueListener("receipts")
    void confirm(Payment payment) {
        jdbc.update("UPDATE booking SET confirmed = true WHERE id = ?", payment.id());
    }
}
