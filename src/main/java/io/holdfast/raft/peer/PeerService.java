package io.holdfast.raft.peer;

import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves requests from other nodes on the Raft port, with the same reachability and TLS settings as Raft itself. */
public final class PeerService {

    static final MethodDescriptor<List<PeerFrame>, List<PeerFrame>> CONVERSE =
            MethodDescriptor.<List<PeerFrame>, List<PeerFrame>>newBuilder()
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                    .setFullMethodName(MethodDescriptor.generateFullMethodName("holdfast.Peers", "Converse"))
                    .setRequestMarshaller(new PeerFrame.Marshaller())
                    .setResponseMarshaller(new PeerFrame.Marshaller())
                    .build();

    private static final Logger LOG = LoggerFactory.getLogger(PeerService.class);

    private static final byte[] NONE = {};
    private static final PeerResponse FOREIGN = new PeerResponse.Declined("this node belongs to another cluster");

    private final PeerMessages messages;
    private final Function<PeerRequest, PeerResponse> answers;
    private final ExecutorService threads;
    private final LongSupplier cluster;

    /**
     * Some requests block (while a peer is added, a read index is confirmed or a group is opened), so each runs on its
     * own thread.
     *
     * @param cluster the short id of this node's cluster, see {@link PeerFrame#cluster}
     */
    public PeerService(
            PeerMessages messages,
            Function<PeerRequest, PeerResponse> answers,
            ExecutorService threads,
            LongSupplier cluster) {
        this.messages = messages;
        this.answers = answers;
        this.threads = threads;
        this.cluster = cluster;
    }

    public ServerServiceDefinition definition() {
        return ServerServiceDefinition.builder("holdfast.Peers")
                .addMethod(CONVERSE, ServerCalls.asyncBidiStreamingCall(this::converse))
                .build();
    }

    private StreamObserver<List<PeerFrame>> converse(StreamObserver<List<PeerFrame>> answers) {
        var stream = (ServerCallStreamObserver<List<PeerFrame>>) answers;
        var sender = new FrameSender(stream);
        var backlog = new ResponseBacklog();
        stream.setOnReadyHandler(sender::flush);
        stream.setOnCancelHandler(sender::close);
        return new StreamObserver<>() {
            @Override
            public void onNext(List<PeerFrame> requests) {
                requests.forEach(request -> take(request, sender, backlog));
            }

            @Override
            public void onError(Throwable failure) {
                sender.close();
            }

            @Override
            public void onCompleted() {
                sender.close();
                stream.onCompleted();
            }
        };
    }

    private void take(PeerFrame frame, FrameSender sender, ResponseBacklog backlog) {
        var request = read(frame);
        Runnable answering = () -> {
            var answer = new PeerFrame(frame.call(), 0, request == null ? NONE : answer(request, frame.cluster()));
            backlog.queued(answer.size());
            // Always sent, because this node cannot know whether the requester is still waiting.
            sender.send(() -> {
                backlog.sent(answer.size());
                return answer;
            });
        };
        if (isAnsweredAtOnce(request)) {
            answering.run();
        } else {
            threads.execute(() -> backlog.run(answering));
        }
    }

    /**
     * Whether the request can be handled inline. Such requests never block and are frequent: every linearizable read
     * and keepalive waits for a term request, and even an idle node receives the other kinds every second.
     */
    private static boolean isAnsweredAtOnce(@Nullable PeerRequest request) {
        return request == null
                || request instanceof PeerRequest.TermOf
                || request instanceof PeerRequest.Heartbeat
                || request instanceof PeerRequest.Ping;
    }

    private @Nullable PeerRequest read(PeerFrame frame) {
        try {
            return (PeerRequest) messages.decode(frame.bytes());
        } catch (RuntimeException e) {
            LOG.debug("cannot decode a peer request", e);
            return null;
        }
    }

    private byte[] answer(PeerRequest request, long asking) {
        try {
            var bytes = messages.encode((Record) (isForUs(request, asking) ? answers.apply(request) : FOREIGN));
            if (PeerFrame.fits(bytes)) {
                return bytes;
            }
            LOG.warn("a peer response of {} bytes is too large to send", bytes.length);
            return NONE;
        } catch (RuntimeException e) {
            LOG.debug("cannot handle a peer request", e);
            return NONE;
        }
    }

    /**
     * Whether the request comes from this cluster. Nodes and groups have the same names in different clusters, and an
     * address may be reassigned to a node of another cluster. Requests about the node's identity are always answered.
     */
    private boolean isForUs(PeerRequest request, long asking) {
        long own = cluster.getAsLong();
        return asking == own
                || asking == 0
                || request instanceof PeerRequest.Greet
                || request instanceof PeerRequest.Introduce
                || request instanceof PeerRequest.ClusterNotice;
    }
}
