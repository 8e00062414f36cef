package io.holdfast.sample;

import io.holdfast.spring.QueueListenerRegistry;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Pauses booking during ledger maintenance, if its schedule is configured. Invoices wait in the queue. */
@Component
class MaintenanceWindow {

    private final QueueListenerRegistry listeners;

    MaintenanceWindow(QueueListenerRegistry listeners) {
        this.listeners = listeners;
    }

    @Scheduled(cron = "${billing.maintenance.begin:-}")
    void begin() {
        listeners.stop("invoices");
    }

    @Scheduled(cron = "${billing.maintenance.end:-}")
    void end() {
        listeners.start("invoices");
    }
}
