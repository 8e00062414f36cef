package io.holdfast.membergroup.web;

import static io.holdfast.membergroup.MemberGroupPrimitive.GROUPS;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.membergroup.MemberGroupMachine;
import io.holdfast.membergroup.MemberGroupPrimitive;
import io.holdfast.membergroup.web.GroupResponses.SessionMembershipView;
import io.holdfast.web.SessionResources;
import io.holdfast.web.StateMeters;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;

@Configuration(proxyBeanMethods = false)
class GroupWebConfiguration {

    @Bean
    MemberGroupPrimitive groupPrimitive() {
        return GROUPS;
    }

    @Bean
    @Order(30)
    SessionResources memberships(CoordinationGroup coordinationGroup) {
        return SessionResources.of(
                "memberships",
                SessionMembershipView.class,
                coordinationGroup,
                GROUPS,
                (groups, session) -> groups.queries().of(session).stream()
                        .map(SessionMembershipView::of)
                        .toList(),
                MemberGroupMachine::membershipCount);
    }

    @Bean
    MeterBinder groupMeters(CoordinationGroup coordinationGroup) {
        return meters -> {
            var state = new StateMeters(meters, coordinationGroup);
            state.gauge("holdfast.groups", "Groups with members", GROUPS, MemberGroupMachine::groupCount);
            state.gauge("holdfast.group.members", "Members of all groups", GROUPS, MemberGroupMachine::memberCount);
        };
    }
}
