package io.holdfast.replica;

import io.holdfast.core.Result;

/**
 * The outcome of one applied request.
 *
 * @param sequence the sequence number at which the request was first applied
 * @param replayed whether this is the stored result of an earlier attempt
 */
public record RequestOutcome(Result result, long sequence, boolean replayed) {}
