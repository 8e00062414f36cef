package io.holdfast.raft.peer;

import io.holdfast.wire.Codec;
import io.holdfast.wire.UnreadableEntryException;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes requests and responses between nodes: the number of the type, then the record. See docs/internals/wire.md.
 */
public final class PeerMessages {

    /** Reserves the number of a message that only earlier versions send. */
    private record Retired() {}

    private static final List<Class<? extends Record>> TYPES = List.of(
            PeerRequest.Introduce.class,
            PeerRequest.TermOf.class,
            PeerRequest.ConfirmIndex.class,
            PeerRequest.Admit.class,
            PeerResponse.Introduction.class,
            PeerResponse.Term.class,
            PeerResponse.Confirmed.class,
            PeerResponse.Admission.class,
            PeerResponse.Declined.class,
            PeerRequest.Propose.class,
            PeerRequest.Inquire.class,
            PeerRequest.AskReadiness.class,
            PeerResponse.Executed.class,
            PeerResponse.Answered.class,
            PeerResponse.ReadyToLead.class,
            PeerResponse.Failed.class,
            PeerRequest.ComponentMessage.class,
            PeerResponse.Carried.class,
            PeerRequest.Ping.class,
            PeerResponse.Pong.class,
            PeerRequest.Announce.class,
            PeerResponse.Noted.class,
            Retired.class,
            PeerResponse.Capacity.class,
            PeerRequest.Features.class,
            PeerResponse.Features.class,
            PeerRequest.AskFigures.class,
            PeerResponse.Figures.class,
            PeerRequest.CopySnapshot.class,
            PeerResponse.SnapshotCopied.class,
            PeerRequest.ReadSnapshot.class,
            PeerResponse.SnapshotBytes.class,
            PeerRequest.DropSnapshot.class,
            PeerRequest.ReportPositions.class,
            Retired.class,
            Retired.class,
            PeerRequest.AskLeaderLoss.class,
            PeerResponse.LeaderLoss.class,
            PeerRequest.AskAcknowledged.class,
            PeerResponse.Acknowledged.class,
            PeerRequest.AskHash.class,
            PeerResponse.Hash.class,
            PeerRequest.ExchangeVerdicts.class,
            PeerResponse.Verdicts.class,
            Retired.class,
            PeerRequest.AskLoad.class,
            PeerResponse.Load.class,
            PeerRequest.ConfirmIndexWithTerm.class,
            PeerRequest.Register.class,
            PeerRequest.FetchMetadata.class,
            PeerResponse.Metadata.class,
            PeerRequest.CheckGuard.class,
            PeerResponse.GuardChecked.class,
            PeerRequest.AskCommit.class,
            PeerResponse.Commit.class,
            PeerRequest.ClusterNotice.class,
            PeerRequest.AskTime.class,
            PeerResponse.Time.class,
            Retired.class,
            Retired.class,
            PeerRequest.Greet.class,
            PeerResponse.Greeted.class,
            PeerResponse.NameTaken.class,
            PeerRequest.Heartbeat.class,
            PeerResponse.Status.class,
            PeerRequest.AskCounter.class,
            PeerResponse.Counter.class);

    private final Codec codec;

    public PeerMessages(Codec codec) {
        this.codec = codec;
    }

    byte[] encode(Record message) {
        var body = codec.encodeRecord(message);
        var bytes = new byte[body.length + 1];
        bytes[0] = (byte) TYPES.indexOf(message.getClass());
        System.arraycopy(body, 0, bytes, 1, body.length);
        return bytes;
    }

    Record decode(byte[] bytes) {
        return codec.decodeRecord(typeOf(bytes), Arrays.copyOfRange(bytes, 1, bytes.length));
    }

    /** The type of an encoded message, from its first byte. */
    static Class<? extends Record> typeOf(byte[] bytes) {
        if (bytes.length == 0 || bytes[0] < 0 || bytes[0] >= TYPES.size() || TYPES.get(bytes[0]) == Retired.class) {
            throw new UnreadableEntryException("unknown message between nodes");
        }
        return TYPES.get(bytes[0]);
    }
}
