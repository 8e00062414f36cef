package io.holdfast.session.web;

import static io.holdfast.session.SessionPrimitive.SESSIONS;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.core.Limit;
import io.holdfast.core.LimitConsumer;
import io.holdfast.core.SessionId;
import io.holdfast.core.UsageSource;
import io.holdfast.session.SessionMachine;
import io.holdfast.session.SessionPrimitive;
import io.holdfast.web.AccessProperties;
import io.holdfast.web.SessionOwners;
import io.holdfast.web.StateMeters;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Registers what sessions contribute to the HTTP API: events, ownership checks and metrics. */
@Configuration(proxyBeanMethods = false)
class SessionWebConfiguration {

    /** Reads the local replica: callers have just seen the session, so the replica has it. */
    @Bean
    SessionOwners sessionOwners(CoordinationGroup coordinationGroup) {
        return new SessionOwners() {
            @Override
            public String principal(SessionId session) {
                var seen = coordinationGroup.readLocal(SESSIONS, (sessions, _) -> sessions.find(session));
                return seen == null ? "" : seen.principal();
            }

            @Override
            public int count(String principal) {
                return coordinationGroup.readLocal(SESSIONS, (sessions, _) -> sessions.count(principal));
            }
        };
    }

    @Bean
    MeterBinder sessionMeters(CoordinationGroup coordinationGroup) {
        return meters -> new StateMeters(meters, coordinationGroup)
                .gauge("holdfast.sessions", "Live sessions", SESSIONS, SessionMachine::count);
    }

    /** Reports the principal that is closest to its own limit of sessions. */
    @Bean
    UsageSource sessionQuota(CoordinationGroup coordinationGroup, AccessProperties access) {
        return report -> {
            var largest = coordinationGroup.readLocal(
                    SessionPrimitive.SESSIONS, (sessions, _) -> sessions.largestPrincipal());
            if (!largest.equals(LimitConsumer.NONE)) {
                int count = coordinationGroup.readLocal(
                        SessionPrimitive.SESSIONS, (sessions, _) -> sessions.count(largest.name()));
                report.add(Limit.SESSIONS, largest, count, access.sessionsMax());
            }
        };
    }
}
