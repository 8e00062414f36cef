package io.holdfast.database;

import io.holdfast.spring.HoldfastTemplate;
import java.time.Duration;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.modulith.events.IncompleteEventPublications;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;

/** The example of docs/guides/outbox.md. */
@Component
class Outbox {

    private final JdbcTemplate jdbc;
    private final ApplicationEventPublisher events;
    private final HoldfastTemplate holdfast;
    private final IncompleteEventPublications publications;

    Outbox(
            JdbcTemplate jdbc,
            ApplicationEventPublisher events,
            HoldfastTemplate holdfast,
            IncompleteEventPublications publications) {
        this.jdbc = jdbc;
        this.events = events;
        this.holdfast = holdfast;
        this.publications = publications;
    }

    @Transactional
    public void pay(long payer, Payment payment) {
        jdbc.update("UPDATE account SET cents = cents - ? WHERE id = ?", payment.cents(), payer);
        events.publishEvent(payment);
    }

    @Async
    @TransactionalEventListener(id = "payments-outbox")
    public void send(Payment payment) {
        var id = payment.id().toString();
        holdfast.send("payments", holdfast.message(payment).deduplicationId(id));
    }

    @Scheduled(fixedDelayString = "${outbox.retry-interval:1m}")
    public void resubmit() {
        publications.resubmitIncompletePublicationsOlderThan(Duration.ofSeconds(5));
    }
}
