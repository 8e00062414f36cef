package io.holdfast.raft;

import io.holdfast.disk.Identity;
import io.holdfast.raft.StartupDecision.Step;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.LocalGroups.Prepared;
import io.holdfast.raft.group.LocalNode;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.membership.ClusterConflicts;
import io.holdfast.raft.membership.GreetingExchange;
import io.holdfast.raft.verify.RebuildDecision;
import java.util.List;

/** Collects the facts for the {@link StartupDecision} from the data directory and the other nodes. */
record DiskInspection(
        NodeSetup setup,
        LocalNode local,
        NodeParticipation.Disk disk,
        LocalGroups groups,
        ClusterConflicts conflicts,
        GreetingExchange greetings,
        RebuildDecision rebuild) {

    /** @param prepared the groups, none of which is open; empty if the identity has decided */
    record Outcome(Step step, List<Prepared> prepared) {}

    Outcome run(Identity identity) {
        var settings = new StartupDecision.Settings(
                setup.node().role(),
                setup.members().joins(),
                setup.cluster().foundsAlone(),
                setup.groups().dataGroups());
        var recorded = new StartupDecision.Disk(identity, conflicts.recordedRefusal());
        var step = StartupDecision.of(settings, recorded, null);
        if (!(step instanceof Step.Inspect)) {
            return new Outcome(step, List.of());
        }
        var prepared = groups.prepare(identity);
        return new Outcome(StartupDecision.of(settings, recorded, findings(identity, prepared)), prepared);
    }

    private StartupDecision.Findings findings(Identity identity, List<Prepared> prepared) {
        var coordination = prepared.getFirst();
        conflicts.restoredFrom(disk.restore().origin(identity));
        greetings.recover(prepared);
        greetings.greetAtStart(identity, coordination.members());
        var divergence = disk.data().divergence(LocalGroups.COORDINATION);
        var discarded = divergence != null && rebuild.approvesNode(prepared) ? divergence.cause() : null;
        return new StartupDecision.Findings(
                coordination.lastIndex() >= 0,
                prepared.stream().skip(1).anyMatch(Prepared::isOnDisk),
                coordination.members().stream()
                        .filter(voter -> !voter.getId().toString().equals(identity.peer()))
                        .map(setup.members()::addressOf)
                        .toList(),
                local.refusal(),
                discarded,
                discarded == null ? disk.outdated().evidence(identity, prepared) : null);
    }
}
