package io.holdfast.raft;

import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.LocalGroups.Prepared;
import io.holdfast.raft.group.LocalNode;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.group.NodeState;
import io.holdfast.raft.membership.AdmissionRequests;
import io.holdfast.raft.membership.CoordinationGroupJoin;
import io.holdfast.raft.membership.CoordinationStatus;
import io.holdfast.raft.membership.DataGroupMembership;
import io.holdfast.raft.membership.DataGroupMemberships;
import io.holdfast.raft.membership.MetadataCopy;
import io.holdfast.raft.membership.NodeRegistration;
import io.holdfast.raft.ratis.RatisServer;
import io.holdfast.raft.verify.RebuildDecision;
import java.util.List;
import java.util.concurrent.Executor;

/** Makes a node that knows its cluster a member of the groups that its role calls for. */
record GroupJoin(
        NodeSetup setup,
        LocalNode local,
        LocalGroups groups,
        NodeRegistry nodeRegistry,
        MetadataCopy metadataCopy,
        CoordinationStatus status,
        NodeRegistration registration,
        AdmissionRequests admissions,
        DataGroupMemberships dataGroupMemberships,
        RebuildDecision rebuild,
        Executor threads) {

    /** Returns at once; joining continues in the background. */
    void begin(List<Prepared> prepared, RatisServer running) {
        var coordination = prepared.getFirst();
        var role = setup.node().role();
        if (role != NodeRole.AUTO) {
            local.moveTo(new NodeState.Member());
        }
        if (role != NodeRole.AUTO
                && !local.identity().peer().equals(local.identity().node())) {
            metadataCopy.start(threads, coordination.group()::isMember);
        }
        if (role == NodeRole.EDGE) {
            threads.execute(registration::beforeJoining);
            return;
        }
        var context = new DataGroupMembership.Dependencies(
                groups,
                setup.members(),
                nodeRegistry,
                admissions,
                () -> local.isLeaving() || local.identity().removed(),
                status::mayHoldData,
                status::isCoordinated,
                rebuild::approvesReplica);
        var join = new CoordinationGroupJoin(
                coordination.group(),
                local.identity(),
                setup.members(),
                admissions,
                context.leaving(),
                status::hasNoVacancy,
                hasVacancy -> local.moveTo(hasVacancy ? new NodeState.Joining() : new NodeState.Spare()));
        threads.execute(() -> {
            registration.beforeJoining();
            join.enter(running, coordination.isOnDisk());
            if (!local.isLeaving()) {
                local.moveTo(new NodeState.Member());
            }
        });
        dataGroupMemberships.begin(prepared.subList(1, prepared.size()), local.identity(), context, running);
    }
}
