package io.holdfast.raft.group;

import io.holdfast.cluster.NoRoomException;
import io.holdfast.core.FanOutCommand;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.wire.Codec;
import org.jspecify.annotations.Nullable;

/** Checks, on the leader, that the members of a group have memory and disk space for a request. */
final class RoomCheck {

    /** A request to propose, and its encoding in the log. */
    record Admission(Request request, Payload encoding) {}

    private final LocalGroup group;
    private final MemoryLimit memory;
    private final DiskLimit disk;
    private final Codec codec;

    RoomCheck(LocalGroup group, LocalGroup.Dependencies dependencies) {
        this.group = group;
        memory = dependencies.memory();
        disk = dependencies.disk();
        codec = dependencies.codec();
    }

    /** Throws a {@link NoRoomException} if there is no room for the request. */
    void require(Request request) {
        memory.require(group, request);
        disk.require(group, request);
    }

    /** Like {@link #require}, but leaves out the subscribers that can skip the request and have no room. */
    Admission fit(Request request, byte[] bytes) {
        var reduced = memory.withoutLargeSubscribers(group, request);
        try {
            require(reduced == null ? request : reduced);
        } catch (NoRoomException e) {
            reduced = withoutGrowth(request);
            if (reduced == null) {
                throw e;
            }
        }
        return reduced == null
                ? new Admission(request, new Payload(bytes))
                : new Admission(reduced, new Payload(codec.encodeRequest(reduced)));
    }

    /** Returns a request that all its recipients skip; null if one of them cannot. */
    private @Nullable Request withoutGrowth(Request request) {
        if (!MemoryShares.canSkip(request)) {
            return null;
        }
        var command = (FanOutCommand) request.command();
        var recipients = group.state().read(replica -> replica.consumersOf(command));
        var skipped = request.withCommand(command.skipping(recipients));
        return group.state().read(replica -> replica.growsBy(skipped)) ? null : skipped;
    }
}
