package io.holdfast.queue.service;

import io.holdfast.queue.MessageLease;
import io.holdfast.queue.QueueLimits;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.routing.DataGroupMutation;
import java.nio.ByteBuffer;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * The receipt with which a consumer settles a message: it names the message and its lease, and has a nonce that cannot
 * be guessed. Half of the nonce is a hash of the other half and of the principal that received the message, so that no
 * other principal can use the receipt.
 */
public record MessageReceipt(int shard, long message, long lease, long nonce) {

    private static final byte FORM = 1;
    private static final int BYTES = 2 + 3 * Long.BYTES;
    private static final long RANDOM_BITS = 0xffff_ffff_0000_0000L;

    static MessageReceipt of(int shard, MessageLease lease) {
        return new MessageReceipt(shard, lease.message(), lease.lease(), lease.nonce());
    }

    /**
     * A nonce for the receipts of this principal.
     *
     * @param random a random number; half of its bits are used, or all of them if authentication is off
     */
    static long nonce(long random, String principal) {
        return principal.isEmpty() ? random : (random & RANDOM_BITS) | mark(random & RANDOM_BITS, principal);
    }

    private static long mark(long drawn, String principal) {
        var hash = Base64.getUrlDecoder().decode(DataGroupMutation.digest(Long.toHexString(drawn) + ' ' + principal));
        return Integer.toUnsignedLong(ByteBuffer.wrap(hash).getInt());
    }

    /** Whether the receipt was given to this principal. */
    boolean isOf(String principal) {
        return principal.isEmpty() || nonce(nonce, principal) == nonce;
    }

    public static MessageReceipt parse(String text) {
        var receipt = read(text);
        if (receipt == null) {
            throw ProblemException.badRequest(
                    "the receipt is invalid; send it as it came with the message, not " + RequestInput.quoted(text));
        }
        return receipt;
    }

    /** Returns null if the text is not a receipt. */
    public static @Nullable MessageReceipt read(String text) {
        try {
            var bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
            if (bytes.remaining() == BYTES && bytes.get() == FORM) {
                int shard = bytes.get();
                if (shard >= 0 && shard < QueueLimits.SHARDS_MAX) {
                    return new MessageReceipt(shard, bytes.getLong(), bytes.getLong(), bytes.getLong());
                }
            }
        } catch (IllegalArgumentException _) {
            // not Base64
        }
        return null;
    }

    @Override
    public String toString() {
        var bytes = ByteBuffer.allocate(BYTES)
                .put(FORM)
                .put((byte) shard)
                .putLong(message)
                .putLong(lease)
                .putLong(nonce);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
    }
}
