package io.holdfast.cluster;

import io.holdfast.core.Result;

/**
 * The result of a request to the coordination group.
 *
 * @param sequence the sequence number at which the request was first applied
 * @param replayed whether this is the stored result of an earlier attempt
 */
public record RequestReply(Result result, long sequence, boolean replayed) {}
