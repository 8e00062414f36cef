package io.holdfast.raft.peer;

import io.holdfast.raft.transport.PeerChannel;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;

/**
 * A request or response inside a message of a stream: the number of the request, the short id of the sender's cluster,
 * the length, and the bytes.
 *
 * @param cluster the {@link io.holdfast.disk.Identity#clusterMark short id} of the requesting node's cluster; 0 if it
 *     belongs to none yet, and in responses
 * @param bytes empty in a response if the node has no answer
 */
public record PeerFrame(long call, long cluster, byte[] bytes) {

    private static final int HEAD_BYTES = 2 * Long.BYTES + Integer.BYTES;

    /**
     * The first frame of each stream. It fills a jumbo packet, so that a link which drops large packets answers no pings.
     * No request has this number or type, so every release sends an empty response, which is discarded.
     */
    static final PeerFrame PADDING =
            new PeerFrame(0, 0, ByteBuffer.allocate(9_000).put((byte) -1).array());

    /** Whether a message has room for a frame with these bytes. */
    static boolean fits(byte[] bytes) {
        return bytes.length <= PeerChannel.MESSAGE_BYTES_MAX - HEAD_BYTES;
    }

    int size() {
        return HEAD_BYTES + bytes.length;
    }

    /** Encodes the frames of a message, one after the other. */
    static final class Marshaller implements MethodDescriptor.Marshaller<List<PeerFrame>> {

        @Override
        public InputStream stream(List<PeerFrame> frames) {
            var message = ByteBuffer.allocate(
                    frames.stream().mapToInt(PeerFrame::size).sum());
            for (var frame : frames) {
                message.putLong(frame.call())
                        .putLong(frame.cluster())
                        .putInt(frame.bytes().length)
                        .put(frame.bytes());
            }
            return new ByteArrayInputStream(message.array());
        }

        @Override
        public List<PeerFrame> parse(InputStream stream) {
            var message = ByteBuffer.wrap(read(stream));
            var frames = new ArrayList<PeerFrame>();
            while (message.hasRemaining()) {
                if (message.remaining() < HEAD_BYTES) {
                    throw new IllegalArgumentException("truncated peer message");
                }
                long call = message.getLong();
                long cluster = message.getLong();
                int length = message.getInt();
                if (length < 0 || length > message.remaining()) {
                    throw new IllegalArgumentException(
                            "a peer message has an invalid frame length of " + length + " bytes");
                }
                var bytes = new byte[length];
                message.get(bytes);
                frames.add(new PeerFrame(call, cluster, bytes));
            }
            return frames;
        }

        private static byte[] read(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
