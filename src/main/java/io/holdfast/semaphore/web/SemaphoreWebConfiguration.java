package io.holdfast.semaphore.web;

import static io.holdfast.semaphore.SemaphorePrimitive.SEMAPHORES;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.semaphore.SemaphoreMachine;
import io.holdfast.semaphore.SemaphorePrimitive;
import io.holdfast.semaphore.web.SemaphoreResponses.SessionHoldView;
import io.holdfast.semaphore.web.SemaphoreResponses.SessionWaitView;
import io.holdfast.web.SessionResources;
import io.holdfast.web.StateMeters;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;

/** Beans of the HTTP API of semaphores, and the metrics of semaphores. */
@Configuration(proxyBeanMethods = false)
class SemaphoreWebConfiguration {

    @Bean
    SemaphorePrimitive semaphorePrimitive() {
        return SEMAPHORES;
    }

    @Bean
    @Order(10)
    SessionResources permits(CoordinationGroup coordinationGroup) {
        return SessionResources.of(
                "permits",
                SessionHoldView.class,
                coordinationGroup,
                SEMAPHORES,
                (semaphores, session) -> semaphores.queries().holdsOf(session).stream()
                        .map(SessionHoldView::of)
                        .toList(),
                (semaphores, session) -> semaphores.queries().holdCount(session));
    }

    @Bean
    @Order(11)
    SessionResources permitWaits(CoordinationGroup coordinationGroup) {
        return SessionResources.of(
                "permitWaits",
                SessionWaitView.class,
                coordinationGroup,
                SEMAPHORES,
                (semaphores, session) -> semaphores.queries().waitsOf(session).stream()
                        .map(SessionWaitView::of)
                        .toList(),
                (semaphores, session) -> semaphores.queries().waitCount(session));
    }

    @Bean
    MeterBinder semaphoreMeters(CoordinationGroup coordinationGroup) {
        return meters -> {
            var state = new StateMeters(meters, coordinationGroup);
            state.gauge("holdfast.semaphores", "Semaphores", SEMAPHORES, SemaphoreMachine::semaphoreCount);
            state.gauge(
                    "holdfast.semaphore.held",
                    "Permits of semaphores that are held",
                    SEMAPHORES,
                    SemaphoreMachine::heldCount);
            state.gauge(
                    "holdfast.semaphore.waiters",
                    "Waiters in the queues of semaphores",
                    SEMAPHORES,
                    SemaphoreMachine::waiterCount);
        };
    }
}
