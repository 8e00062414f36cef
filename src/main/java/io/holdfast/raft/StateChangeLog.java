package io.holdfast.raft;

import io.holdfast.cluster.RaftGroupView;
import io.holdfast.cluster.RaftRole;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one log line for each state change of a group: this node's role, and the leader. {@code FailureDetector} logs
 * which nodes fail and return, once for all groups.
 */
final class StateChangeLog {

    private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.story");

    private record Leadership(String node, long term) {}

    private final String name;
    private final Supplier<RaftGroupView> group;
    private final AtomicLong leaderChanges = new AtomicLong();
    private RaftRole role = RaftRole.STARTING;
    private long term;
    private @Nullable String leader;
    private @Nullable Leadership counted;

    StateChangeLog(String name, Supplier<RaftGroupView> group) {
        this.name = name;
        this.group = group;
    }

    String group() {
        return name;
    }

    /** Logs what has changed since the last call. */
    synchronized void tick() {
        var now = group.get();
        noteRole(now);
        noteLeader(now);
    }

    private void noteRole(RaftGroupView now) {
        if (now.role() == RaftRole.STARTING) {
            return; // a closed replica of a data group has this role too, even while the node stops
        }
        if (role == RaftRole.CANDIDATE && now.role() == RaftRole.FOLLOWER && now.leader() == null) {
            return; // without a majority, a node alternates between these roles
        }
        boolean ripe = now.role() != RaftRole.LEADER || now.ready();
        if (ripe && (now.role() != role || (now.role() == RaftRole.LEADER && now.term() != term))) {
            LOG.info(
                    "role={} was={} group={} term={} index={}",
                    now.role(),
                    role,
                    now.group(),
                    now.term(),
                    now.commitIndex());
            role = now.role();
            term = now.term();
        }
    }

    private void noteLeader(RaftGroupView now) {
        var known = now.leader() == null ? null : now.leader().node();
        if (Objects.equals(known, leader)) {
            return;
        }
        leader = known;
        if (known == null) {
            LOG.info("leader=none group={} term={} index={}", now.group(), now.term(), now.commitIndex());
        } else {
            // A node that merely regains contact finds the same leader in the same term.
            var leadership = new Leadership(known, now.term());
            if (!leadership.equals(counted)) {
                counted = leadership;
                leaderChanges.incrementAndGet();
            }
            LOG.info("leader={} group={} term={} index={}", known, now.group(), now.term(), now.commitIndex());
        }
    }

    long leaderChanges() {
        return leaderChanges.get();
    }
}
