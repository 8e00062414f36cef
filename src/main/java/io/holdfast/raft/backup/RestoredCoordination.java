package io.holdfast.raft.backup;

import io.holdfast.core.Command;
import io.holdfast.core.Primitive;
import io.holdfast.core.Request;
import io.holdfast.core.Stamp;
import io.holdfast.disk.SnapshotFile;
import io.holdfast.disk.SnapshotHeader;
import io.holdfast.nodes.NodeCommand.PreferRegions;
import io.holdfast.nodes.NodeMachine;
import io.holdfast.nodes.NodePrimitive;
import io.holdfast.replica.LogEntry;
import io.holdfast.replica.Replica;
import io.holdfast.session.SessionCommand.ExpireSession;
import io.holdfast.wire.Codec;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.util.List;

/**
 * The initial state of a restored coordination group: the state in the backup, minus data specific to the old cluster.
 *
 * <ul>
 * <li>All sessions have expired. After the backup a holder may have released its lock and another one taken it, and a
 * client that keeps its session alive would hold a lock that it knows nothing of.
 * <li>Deadlines that have passed since the backup, such as those of API keys, have taken effect.
 * <li>Stored results are discarded, so a retried lock request is executed again instead of returning an expired grant.
 * <li>The registry of nodes keeps only the leader regions; each founder registers itself.
 * </ul>
 */
final class RestoredCoordination {

    private RestoredCoordination() {}

    /**
     * Replaces the snapshot of a backup with the group's initial snapshot, which is identical on all founders.
     *
     * @param position where the group continues
     */
    static void rewrite(
            Path snapshot, SnapshotHeader position, List<? extends Primitive<?, ?>> primitives, Codec codec) {
        var replica = new Replica(primitives, codec);
        replica.restore(new Stamp(position.sequence(), position.millis()));
        var registry = new NodeMachine();
        for (var section : SnapshotFile.read(snapshot).sections()) {
            var rows = codec.rowSource(new ByteArrayInputStream(section.bytes()));
            if (section.number() == NodePrimitive.NODES.number()) {
                registry.load(rows, section.version());
            } else if (section.number() < Replica.IDEMPOTENCY_SECTION) {
                replica.load(section.number(), section.version(), rows);
            }
        }
        replica.apply(new LogEntry(position.millis(), List.of()));
        var regions = registry.topology().leaderRegions();
        if (!regions.isEmpty()) {
            apply(replica, new PreferRegions(regions));
        }
        expireSessions(replica);
        var begin = new SnapshotHeader(
                position.format(),
                position.index(),
                position.term(),
                replica.last().sequence(),
                position.featureLevel(),
                position.millis());
        SnapshotFile.write(
                snapshot,
                begin,
                sections -> replica.save(
                        (number, version) -> codec.rowSink(sections.section(number, version), sections::needs)));
    }

    private static void expireSessions(Replica replica) {
        for (var session : replica.sessions().list(_ -> true, null, Integer.MAX_VALUE)) {
            var current = replica.sessions().find(session.session());
            if (current != null) {
                apply(replica, new ExpireSession(current.session(), current.generation()));
            }
        }
    }

    private static void apply(Replica replica, Command command) {
        replica.apply(new LogEntry(replica.last().millis(), List.of(Request.unkeyed(command))));
    }
}
