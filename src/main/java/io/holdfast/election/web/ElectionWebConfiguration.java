package io.holdfast.election.web;

import static io.holdfast.election.ElectionPrimitive.ELECTIONS;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.election.ElectionMachine;
import io.holdfast.election.ElectionPrimitive;
import io.holdfast.election.web.ElectionResponses.SessionCandidacyView;
import io.holdfast.election.web.ElectionResponses.SessionOfficeView;
import io.holdfast.web.SessionResources;
import io.holdfast.web.StateMeters;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;

/** Beans of the HTTP API of elections, and the metrics of elections. */
@Configuration(proxyBeanMethods = false)
class ElectionWebConfiguration {

    @Bean
    ElectionPrimitive electionPrimitive() {
        return ELECTIONS;
    }

    @Bean
    @Order(20)
    SessionResources leads(CoordinationGroup coordinationGroup) {
        return SessionResources.of(
                "leads",
                SessionOfficeView.class,
                coordinationGroup,
                ELECTIONS,
                (elections, session) -> elections.queries().ledBy(session).stream()
                        .flatMap(led -> SessionOfficeView.of(led).stream())
                        .toList(),
                (elections, session) -> elections.queries().holdCount(session));
    }

    @Bean
    @Order(21)
    SessionResources candidacies(CoordinationGroup coordinationGroup) {
        return SessionResources.of(
                "candidacies",
                SessionCandidacyView.class,
                coordinationGroup,
                ELECTIONS,
                (elections, session) -> elections.queries().waitsOf(session).stream()
                        .map(SessionCandidacyView::of)
                        .toList(),
                (elections, session) -> elections.queries().waitCount(session));
    }

    @Bean
    MeterBinder electionMeters(CoordinationGroup coordinationGroup) {
        return meters -> {
            var state = new StateMeters(meters, coordinationGroup);
            state.gauge(
                    "holdfast.elections", "Elections that have a leader", ELECTIONS, ElectionMachine::electionCount);
            state.gauge(
                    "holdfast.election.candidates",
                    "Candidates that wait in elections",
                    ELECTIONS,
                    ElectionMachine::candidateCount);
        };
    }
}
