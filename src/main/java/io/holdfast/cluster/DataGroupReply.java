package io.holdfast.cluster;

import io.holdfast.core.Payload;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Result;
import org.jspecify.annotations.Nullable;

/**
 * The reply of a data group to a request.
 *
 * @param sequence the sequence number at which the request was first applied; 0 if the leader answered without a log
 *     entry
 * @param replayed whether this is the stored result of an earlier attempt
 * @param attachment data that belongs to the result, such as message bodies; null if there is none
 * @param note the reply of the {@link ProposalGate} at the leader to the node that forwarded the request; empty if
 *     there is none
 */
public record DataGroupReply(
        Result result,
        long sequence,
        boolean replayed,
        @Nullable RemoteQueryResult attachment,
        Payload note) {

    public DataGroupReply(Result result, long sequence, boolean replayed, @Nullable RemoteQueryResult attachment) {
        this(result, sequence, replayed, attachment, Payload.NONE);
    }
}
