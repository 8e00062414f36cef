package io.holdfast.database;

import io.holdfast.spring.QueueListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** The example of docs/guides/idempotent-consumer.md. */
@Component
class IdempotentConsumer {

    private final JdbcTemplate jdbc;

    IdempotentConsumer(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @QueueListener(value = "payments", concurrency = 4)
    @Transactional
    public void credit(Payment payment) {
        int inserted = jdbc.update("INSERT INTO processed_payment VALUES (?) ON CONFLICT DO NOTHING", payment.id());
        if (inserted == 1) {
            jdbc.update("UPDATE account SET cents = cents + ? WHERE id = ?", payment.cents(), payment.account());
        }
    }
}
