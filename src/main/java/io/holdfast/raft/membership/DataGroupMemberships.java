package io.holdfast.raft.membership;

import io.holdfast.cluster.RaftGroupView;
import io.holdfast.cluster.RaftRole;
import io.holdfast.raft.group.LocalGroups.Prepared;
import io.holdfast.raft.ratis.RatisServer;
import io.holdfast.store.Identity;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/** This node's memberships in all data groups; none until it knows its cluster. */
public final class DataGroupMemberships {

    private final Executor threads;
    private final UnaryOperator<RaftGroupView> placed;
    private final List<DataGroupMembership> all = new CopyOnWriteArrayList<>();

    /** @param placed completes the status of a data group, whether this node has a replica of it or not */
    public DataGroupMemberships(Executor threads, UnaryOperator<RaftGroupView> placed) {
        this.threads = threads;
        this.placed = placed;
    }

    /** Joins each group independently: one may have no leader while another has. */
    public void begin(
            List<Prepared> prepared,
            Identity identity,
            DataGroupMembership.Dependencies context,
            RatisServer ratisServer) {
        for (var each : prepared) {
            var dataGroupMembership = new DataGroupMembership(each.group().name(), identity, context);
            all.add(dataGroupMembership);
            threads.execute(() -> dataGroupMembership.live(ratisServer, each));
        }
    }

    /** The status to report for a group; a closed group is reported as closed only if it is broken. */
    public RaftGroupView show(RaftGroupView seen) {
        boolean broken = all.stream().anyMatch(each -> each.isBroken() && each.isOf(seen.group()));
        return seen.role() == RaftRole.CLOSED && broken ? seen : placed.apply(seen);
    }
}
