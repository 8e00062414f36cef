package io.holdfast.semaphore.web;

import static io.holdfast.semaphore.SemaphorePrimitive.SEMAPHORES;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.semaphore.SemaphoreMachine;
import io.holdfast.semaphore.SemaphorePrimitive;
import io.holdfast.semaphore.web.SemaphoreResponses.CancelledView;
import io.holdfast.semaphore.web.SemaphoreResponses.DefinedView;
import io.holdfast.semaphore.web.SemaphoreResponses.ExtendedView;
import io.holdfast.semaphore.web.SemaphoreResponses.HeldView;
import io.holdfast.semaphore.web.SemaphoreResponses.PageView;
import io.holdfast.semaphore.web.SemaphoreResponses.ReleasedView;
import io.holdfast.semaphore.web.SemaphoreResponses.SessionHoldView;
import io.holdfast.semaphore.web.SemaphoreResponses.SessionWaitView;
import io.holdfast.semaphore.web.SemaphoreResponses.StateView;
import io.holdfast.semaphore.web.SemaphoreResponses.SwitchedView;
import io.holdfast.semaphore.web.SemaphoreResponses.WaitingView;
import io.holdfast.web.SessionResources;
import io.holdfast.web.StateMeters;
import io.holdfast.web.openapi.ApiDocs;
import io.holdfast.web.openapi.OperationDocs;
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

    /** The operations on semaphores in the OpenAPI document. */
    @Bean
    ApiDocs semaphoreDocs() {
        return ApiDocs.of(
                SemaphoreProblems.class,
                OperationDocs.of("defineSemaphore", DefinedView.class).common(),
                OperationDocs.of("acquirePermits", HeldView.class, WaitingView.class)
                        .schema("PermitsAcquisition")
                        .common(),
                OperationDocs.of("getPermitTicket", HeldView.class, WaitingView.class)
                        .schema("PermitsAcquisition")
                        .common(),
                OperationDocs.of("releasePermits", ReleasedView.class).common(),
                OperationDocs.of("extendPermits", ExtendedView.class),
                OperationDocs.of("getSemaphore", StateView.class),
                OperationDocs.of("listSemaphores", PageView.class),
                OperationDocs.of("drainSemaphore", SwitchedView.class),
                OperationDocs.of("undrainSemaphore", SwitchedView.class),
                OperationDocs.of("cancelPermitTicket", CancelledView.class).removes(),
                OperationDocs.of("deleteSemaphore", SwitchedView.class).removes());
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
