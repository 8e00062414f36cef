package io.holdfast.raft;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.NoRoomException;
import io.holdfast.cluster.NotLeaderException;
import io.holdfast.cluster.OutcomeUnknownException;
import io.holdfast.cluster.OverloadedException;
import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.core.FeatureBound;
import io.holdfast.nodes.NodeCommand.Enlist;
import io.holdfast.nodes.NodeResult;
import io.holdfast.raft.backup.SnapshotCopies;
import io.holdfast.raft.group.GroupTimePoll;
import io.holdfast.raft.group.LeaderLossDetector;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.LocalNode;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.group.PeerLoadSurvey;
import io.holdfast.raft.group.RaftGroupStatuses;
import io.holdfast.raft.group.ReplicaExecution;
import io.holdfast.raft.health.HandoverPolicy;
import io.holdfast.raft.membership.AcknowledgedPositions;
import io.holdfast.raft.membership.ActivityCounters;
import io.holdfast.raft.membership.AdmissionRequests;
import io.holdfast.raft.membership.FounderGuard;
import io.holdfast.raft.membership.GreetingExchange;
import io.holdfast.raft.membership.MetadataSource;
import io.holdfast.raft.membership.Registrar;
import io.holdfast.raft.peer.PeerMessenger;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerResponse.Condition;
import io.holdfast.raft.peer.PeerResponse.Failed;
import io.holdfast.raft.peer.UpgradeAgreement;
import io.holdfast.raft.verify.ReplicaVerifier;
import io.holdfast.runtime.BuildCommit;
import io.holdfast.wire.Codec;
import java.util.function.Function;

/** Answers the requests of other nodes. */
record PeerRequestDispatcher(
        NodeSetup setup,
        LocalNode local,
        Codec codec,
        PeerMessenger messenger,
        HandoverPolicy handover,
        NodeRegistry nodeRegistry,
        UpgradeAgreement features,
        Registrar registrar,
        FounderGuard founderGuard,
        GreetingExchange greetings,
        AcknowledgedPositions acknowledgedPositions,
        ActivityCounters activityCounters,
        LeaderLossDetector leaderLossDetector,
        PeerLoadSurvey load,
        Heartbeats heartbeats,
        LocalNodeFigures figures,
        SnapshotCopies snapshotCopies,
        MetadataSource metadata,
        ReplicaVerifier verifier) {

    PeerResponse answer(PeerRequest peerRequest) {
        return switch (peerRequest) {
            case PeerRequest.Introduce introduce -> introduce(introduce);
            case PeerRequest.ClusterNotice notice -> founderGuard.receive(notice);
            case PeerRequest.Greet greet -> greetings.answer(greet.own());
            case PeerRequest.AskTime asked -> inGroup(asked.group(), GroupTimePoll::answer);
            case PeerRequest.AskCounter asked -> new PeerResponse.Counter(self(), activityCounters.of(asked.peer()));
            case PeerRequest.TermOf asked -> inGroup(asked.group(), PeerRequestDispatcher::termOf);
            case PeerRequest.ConfirmIndex asked ->
                inGroup(asked.group(), group -> new PeerResponse.Confirmed(group.confirmIndex(null)));
            case PeerRequest.ConfirmIndexWithTerm asked ->
                inGroup(asked.group(), group -> new PeerResponse.Confirmed(group.confirmIndex(asked.asker())));
            case PeerRequest.Admit asked -> inGroup(asked.group(), group -> group.admitPeer(asked));
            case PeerRequest.AskReadiness asked -> inGroup(asked.group(), this::readinessToLead);
            case PeerRequest.Propose asked -> asLeader(asked.group(), group -> execute(group, asked));
            case PeerRequest.Inquire asked ->
                asLeader(
                        asked.group(),
                        group -> new PeerResponse.Answered(new ReplicaExecution(group).query(asked.inquiry())));
            case PeerRequest.Heartbeat heartbeat -> heartbeats.answer(heartbeat);
            case PeerRequest.Ping _ -> heartbeats.pong();
            case PeerRequest.Features _ -> new PeerResponse.Features(self(), FeatureBound.CURRENT, features.reported());
            case PeerRequest.AskFigures _ -> new PeerResponse.Figures(self(), figures.get());
            case PeerRequest.AskCommit _ ->
                new PeerResponse.Commit(self(), BuildCommit.current().orElse(null));
            case PeerRequest.AskLoad _ -> new PeerResponse.Load(load.own());
            case PeerRequest.Announce asked -> inGroup(LocalGroups.COORDINATION, _ -> announce(asked.member()));
            case PeerRequest.Register asked ->
                inGroup(LocalGroups.COORDINATION, group -> registrar.register(group, asked));
            case PeerRequest.FetchMetadata asked ->
                inGroup(LocalGroups.COORDINATION, group -> metadata.fetch(group, asked));
            case PeerRequest.CheckGuard asked ->
                inGroup(LocalGroups.COORDINATION, group -> metadata.check(group, asked));
            case PeerRequest.ComponentMessage asked -> messenger.deliver(asked);
            case PeerRequest.CopySnapshot asked -> inGroup(asked.group(), group -> snapshotCopies.copy(group));
            case PeerRequest.ReadSnapshot asked -> snapshotCopies.read(asked);
            case PeerRequest.DropSnapshot asked -> snapshotCopies.drop(asked.copy());
            case PeerRequest.AskLeaderLoss asked ->
                inGroup(asked.group(), group -> leaderLossDetector.probe(group, asked.leader()));
            case PeerRequest.AskAcknowledged asked -> acknowledgedPositions.historyOf(asked.peer());
            case PeerRequest.AskHash asked -> inGroup(asked.group(), group -> verifier.hashOf(group, asked.index()));
            case PeerRequest.ExchangeVerdicts asked -> verifier.exchange(asked.own());
            case PeerRequest.ReportPositions report -> {
                acknowledgedPositions.heard(report);
                yield new PeerResponse.Noted();
            }
        };
    }

    private PeerResponse introduce(PeerRequest.Introduce introduce) {
        var cluster = setup.cluster().name();
        if (!introduce.cluster().equals(cluster)) {
            return new PeerResponse.Declined("this node belongs to cluster " + cluster);
        }
        var known = local.identity();
        int dataGroups = known.clusterId().isEmpty() ? setup.groups().dataGroups() : known.dataGroups();
        return new PeerResponse.Introduction(
                cluster,
                known.node(),
                known.birth(),
                known.clusterId(),
                dataGroups,
                known.founders(),
                nodeRegistry.rows());
    }

    /** Registers the address of a voter. A node that is not a voter is registered when it asks to join. */
    private PeerResponse announce(Enlist member) {
        if (!nodeRegistry.currentVoters().contains(member.peer())) {
            return new PeerResponse.Declined(member.peer() + " is not a member of the coordination group");
        }
        return nodeRegistry.submit(member) instanceof NodeResult.Refused refused
                ? new PeerResponse.Declined("the node registry rejected " + member.peer() + ": " + refused.reason())
                : new PeerResponse.Noted();
    }

    private String self() {
        return local.identity().node();
    }

    private PeerResponse inGroup(String name, Function<LocalGroup, PeerResponse> answer) {
        var group = local.group(name);
        if (group == null || !group.isOpen()) {
            return new PeerResponse.Declined(AdmissionRequests.NO_REPLICA + name);
        }
        try {
            return answer.apply(group);
        } catch (ClusterException e) {
            return new PeerResponse.Declined(String.valueOf(e.getMessage()));
        }
    }

    private static PeerResponse termOf(LocalGroup group) {
        var here = group.division();
        return here == null || !group.state().trust().permits(Duty.VOTE)
                ? new PeerResponse.Declined("this node is not a member of the group")
                : new PeerResponse.Term(here.getId().toString(), here.getInfo().getCurrentTerm());
    }

    /**
     * Whether this node would accept leadership: not while it is stopping, being removed or lagging, nor while it is
     * impaired or on probation.
     */
    private PeerResponse readinessToLead(LocalGroup group) {
        if (handover.declinesLeadership() || nodeRegistry.isLeaving(self())) {
            return new PeerResponse.Declined("this node is stopping, impaired or on probation");
        }
        return RaftGroupStatuses.of(group, setup.members()).ready()
                ? new PeerResponse.ReadyToLead()
                : new PeerResponse.Declined("this node has not caught up");
    }

    private PeerResponse execute(LocalGroup group, PeerRequest.Propose asked) {
        var bytes = asked.request().bytes();
        var dataGroupReply =
                new ReplicaExecution(group).execute(codec.decodeRequest(bytes), bytes, asked.note(), asked.repeated());
        return new PeerResponse.Executed(
                dataGroupReply.result(),
                dataGroupReply.sequence(),
                dataGroupReply.replayed(),
                dataGroupReply.attachment(),
                dataGroupReply.note());
    }

    private PeerResponse asLeader(String name, Function<LocalGroup, PeerResponse> answer) {
        var group = local.group(name);
        if (group == null || !group.isOpen()) {
            return new Failed(Condition.NO_LEADER, AdmissionRequests.NO_REPLICA + name, "");
        }
        if (!group.leads()) {
            return failed(group.whyNotLeader());
        }
        try {
            return answer.apply(group);
        } catch (ClusterException e) {
            return failed(e);
        }
    }

    private static Failed failed(ClusterException failure) {
        var reason = String.valueOf(failure.getMessage());
        return switch (failure) {
            case NotLeaderException elsewhere -> {
                var leader = elsewhere.leader();
                yield new Failed(Condition.NOT_LEADER, reason, leader == null ? "" : leader.node());
            }
            case NoLeaderException _ -> new Failed(Condition.NO_LEADER, reason, "");
            case OverloadedException _ -> new Failed(Condition.OVERLOADED, reason, "");
            case NoRoomException full ->
                new Failed(
                        switch (full.resource()) {
                            case MEMORY -> Condition.NO_MEMORY;
                            case DISK -> Condition.NO_DISK;
                        },
                        reason,
                        "");
            case OutcomeUnknownException _ -> new Failed(Condition.OUTCOME_UNKNOWN, reason, "");
        };
    }
}
