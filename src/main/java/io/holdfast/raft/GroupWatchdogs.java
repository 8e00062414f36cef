package io.holdfast.raft;

import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.ReplicationWatchdog;
import io.holdfast.raft.group.SilentLeaderWatchdog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Runs the watchdogs of each group. Used by one thread. */
final class GroupWatchdogs {

    private final Map<String, ReplicationWatchdog> replication = new HashMap<>();
    private final Map<String, SilentLeaderWatchdog> silentLeaders = new HashMap<>();

    /** @param isAlive whether another member is alive, by its peer id */
    void tick(List<LocalGroup> groups, Predicate<String> isAlive, long nowMillis) {
        PeriodicTask.forEach(
                PeriodicWork.REPLICATION,
                groups,
                group -> replication
                        .computeIfAbsent(group.name(), _ -> new ReplicationWatchdog())
                        .tick(group, isAlive, nowMillis));
        PeriodicTask.forEach(
                PeriodicWork.REPLICATION,
                groups,
                group -> silentLeaders
                        .computeIfAbsent(group.name(), _ -> new SilentLeaderWatchdog())
                        .tick(group));
    }
}
