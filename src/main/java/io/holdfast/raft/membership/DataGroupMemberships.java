package io.holdfast.raft.membership;

import io.holdfast.disk.Identity;
import io.holdfast.raft.group.LocalGroups.Prepared;
import io.holdfast.raft.ratis.RatisServer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;

/** This node's memberships in all data groups; none until it knows its cluster. */
public final class DataGroupMemberships {

    private final Executor threads;
    private final List<DataGroupMembership> all = new CopyOnWriteArrayList<>();

    DataGroupMemberships(Executor threads) {
        this.threads = threads;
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

    boolean isBroken(String group) {
        return all.stream().anyMatch(each -> each.isBroken() && each.isOf(group));
    }
}
