package io.holdfast.lock.web;

import static io.holdfast.lock.LockPrimitive.LOCKS;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.lock.LockMachine;
import io.holdfast.lock.LockPrimitive;
import io.holdfast.lock.web.LockResponses.SessionHoldView;
import io.holdfast.lock.web.LockResponses.SessionWaitView;
import io.holdfast.web.SessionResources;
import io.holdfast.web.StateMeters;
import io.holdfast.web.routing.CurrentTokenCheck;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;

/** Beans of the HTTP API of locks, and the metrics of locks. */
@Configuration(proxyBeanMethods = false)
class LockWebConfiguration {

    @Bean
    LockPrimitive lockPrimitive() {
        return LOCKS;
    }

    @Bean
    CurrentTokenCheck lockTokens(CoordinationGroup coordinationGroup) {
        return guard -> coordinationGroup.holds(LOCKS, guard);
    }

    @Bean
    @Order(1)
    SessionResources holds(CoordinationGroup coordinationGroup) {
        return SessionResources.of(
                "holds",
                SessionHoldView.class,
                coordinationGroup,
                LOCKS,
                (locks, session) -> locks.queries().holdsOf(session).stream()
                        .map(SessionHoldView::of)
                        .toList(),
                (locks, session) -> locks.queries().holdCount(session));
    }

    @Bean
    @Order(2)
    SessionResources waits(CoordinationGroup coordinationGroup) {
        return SessionResources.of(
                "waits",
                SessionWaitView.class,
                coordinationGroup,
                LOCKS,
                (locks, session) -> locks.queries().waitsOf(session).stream()
                        .map(SessionWaitView::of)
                        .toList(),
                (locks, session) -> locks.queries().waitCount(session));
    }

    @Bean
    PeriodicTask deadlockLog(PeriodicScheduler scheduler, CoordinationGroup coordinationGroup) {
        return scheduler.task(PeriodicWork.DEADLOCK_LOG, new DeadlockLog(coordinationGroup)::tick);
    }

    @Bean
    MeterBinder lockMeters(CoordinationGroup coordinationGroup) {
        return meters -> {
            var state = new StateMeters(meters, coordinationGroup);
            state.gauge("holdfast.lock.held", "Holds of locks", LOCKS, LockMachine::holdCount);
            state.gauge("holdfast.lock.waiters", "Waiters in the queues of locks", LOCKS, LockMachine::waiterCount);
            state.gauge("holdfast.lock.locks", "Locks that are held or waited for", LOCKS, LockMachine::lockCount);
            state.counter("holdfast.lock.deadlocks", "Deadlocks found and broken", LOCKS, LockMachine::deadlockCount);
            state.counter(
                    "holdfast.lock.deadlock.search.owners",
                    "Owners that searches for deadlocks have visited",
                    LOCKS,
                    LockMachine::searchedOwners);
            state.counter(
                    "holdfast.lock.deadlock.search.truncated",
                    "Searches for deadlocks aborted because too many owners wait",
                    LOCKS,
                    LockMachine::truncatedSearches);
        };
    }
}
