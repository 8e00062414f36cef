package io.holdfast.web;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.access.CoherenceInspector;
import io.holdfast.cache.access.DirectEntryAccess;
import io.holdfast.cache.access.EntryAccess;
import io.holdfast.cache.access.EntryRelay;
import io.holdfast.cache.access.EntryRouter;
import io.holdfast.cache.access.OldestVictims;
import io.holdfast.cache.access.ReadConsistency;
import io.holdfast.cache.access.VictimSelection;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.cluster.LeaderResponder;
import io.holdfast.cluster.NodeChannels;
import io.holdfast.cluster.NodeRuntime;
import io.holdfast.cluster.StateMemory;
import io.holdfast.core.Primitive;
import io.holdfast.core.Request;
import io.holdfast.core.Scope;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.Primary;

/** A node without Raft: the complete HTTP server over in-memory replicas. Not a component, so that no scan finds it. */
@EnableAutoConfiguration
@ComponentScan({
    "io.holdfast.web",
    "io.holdfast.actuator",
    "io.holdfast.cache.service",
    "io.holdfast.cache.web",
    "io.holdfast.concurrent",
    "io.holdfast.election.web",
    "io.holdfast.fence.web",
    "io.holdfast.security.apikey.web",
    "io.holdfast.lock.web",
    "io.holdfast.membergroup.web",
    "io.holdfast.queue.service",
    "io.holdfast.queue.web",
    "io.holdfast.nodes.web",
    "io.holdfast.security",
    "io.holdfast.semaphore.web",
    "io.holdfast.session.web"
})
public class EdgeApplication {

    private static final int DATA_GROUPS = 3;

    @Bean
    InMemoryCoordinationGroup consensus(List<Primitive<?, ?>> primitives) {
        return new InMemoryCoordinationGroup(primitives.stream()
                .filter(primitive -> primitive.scope() == Scope.COORDINATION)
                .toList());
    }

    @Bean
    ReplicaDataGroups dataGroups(List<Primitive<?, ?>> primitives, ObjectProvider<LeaderResponder> desks) {
        return new ReplicaDataGroups(DATA_GROUPS, primitives, desks.stream().toList());
    }

    @Bean
    EntryAccess entryAccess(EntryRouter entryRouter) {
        return new DirectEntryAccess(entryRouter);
    }

    /** Every node is this one. */
    @Bean
    EntryRelay entryRelay(EntryAccess entryAccess, EntryRouter entryRouter) {
        return new EntryRelay() {
            @Override
            public Probe read(String node, CacheKey key) {
                return Probe.of(entryAccess.read(key, ReadConsistency.LINEARIZABLE));
            }

            @Override
            public DataGroupReply change(String node, CacheKey key, Request request) {
                return entryAccess.change(entryRouter.of(key), request);
            }
        };
    }

    @Bean
    VictimSelection victimSelection() {
        return new OldestVictims();
    }

    @Bean
    CoherenceInspector coherenceInspector() {
        return new EmptyCoherenceInspector();
    }

    @Bean
    NodeChannels nodeChannels() {
        return _ -> new DisconnectedMessenger();
    }

    @Bean
    StateMemory stateMemory() {
        return new EmptyStateMemory();
    }

    @Bean
    InMemoryClientLeases clientLeases() {
        return new InMemoryClientLeases();
    }

    @Bean
    SwitchableFeatureLevel featureLevel() {
        return new SwitchableFeatureLevel();
    }

    @Bean
    SettableSurvey survey() {
        return new SettableSurvey();
    }

    @Bean
    LocalLoadSurvey loadSurvey() {
        return new LocalLoadSurvey();
    }

    @Bean
    SettableVerification verification() {
        return new SettableVerification();
    }

    @Bean
    @Primary
    SettableScheduleClock scheduleClock() {
        return new SettableScheduleClock();
    }

    @Bean
    NodeRuntime runtime() {
        return NodeRuntime.PROCESS;
    }

    @Bean
    ScriptedBackup backup() {
        return new ScriptedBackup();
    }

    public static void main(String[] args) {
        SpringApplication.run(EdgeApplication.class, args);
    }
}
