package io.holdfast.sample;

import io.holdfast.client.ReceivedMessage;
import io.holdfast.spring.CurrentLock;
import io.holdfast.spring.HoldfastTemplate;
import io.holdfast.spring.QueueListener;
import io.holdfast.spring.WithLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Sends invoices at night, and books them on all instances. */
@Component
class Billing {

    private final HoldfastTemplate holdfast;
    private final Customers customers;
    private final Ledger ledger;

    Billing(HoldfastTemplate holdfast, Customers customers, Ledger ledger) {
        this.holdfast = holdfast;
        this.customers = customers;
        this.ledger = ledger;
    }

    @Scheduled(cron = "0 0 3 * * *")
    @SchedulerLock(name = "invoices", lockAtLeastFor = "1m")
    public void sendInvoices() {
        var invoices = customers.ids().stream().map(id -> new Invoice(id, 4_900));
        holdfast.sendAll("invoices", invoices.toList());
    }

    @QueueListener("invoices")
    @WithLock("'accounts/' + #invoice.customer")
    void book(Invoice invoice, ReceivedMessage message) {
        ledger.book(message.id(), customers.find(invoice.customer()), invoice.cents(), CurrentLock.token());
    }
}
