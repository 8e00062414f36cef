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

/**
 * The service for requests of other nodes, on the port of Raft: it can be reached by the same nodes as Raft itself,
 * under the same TLS, and by no others.
 */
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
     * Some requests block (an admission, a confirmed index, a group that is being opened), so they have a thread each.
     *
     * @param cluster the mark of the cluster that this node belongs to, see {@link PeerFrame#cluster}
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
        stream.setOnReadyHandler(sender::flush);
        stream.setOnCancelHandler(sender::close);
        return new StreamObserver<>() {
            @Override
            public void onNext(List<PeerFrame> questions) {
                questions.forEach(question -> take(question, sender));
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

    private void take(PeerFrame frame, FrameSender sender) {
        var question = read(frame);
        Runnable answering = () -> {
            var answer = new PeerFrame(frame.call(), 0, question == null ? NONE : answer(question, frame.cluster()));
            // Sent in any case: whether the other node still waits for it is not known here.
            sender.send(() -> answer);
        };
        if (isAnsweredAtOnce(question)) {
            answering.run();
        } else {
            threads.execute(answering);
        }
    }

    /**
     * Whether the request needs no thread of its own. These never block, and are frequent: every linearizable read and
     * every keepalive waits for the first, and an idle node gets the others every second.
     */
    private static boolean isAnsweredAtOnce(@Nullable PeerRequest question) {
        return question instanceof PeerRequest.TermOf
                || question instanceof PeerRequest.Ping
                || question instanceof PeerRequest.AskCapacity;
    }

    private @Nullable PeerRequest read(PeerFrame frame) {
        try {
            return (PeerRequest) messages.decode(frame.bytes());
        } catch (RuntimeException e) {
            LOG.debug("a question is not understood", e);
            return null;
        }
    }

    private byte[] answer(PeerRequest question, long asking) {
        try {
            var bytes = messages.encode((Record) (isForUs(question, asking) ? answers.apply(question) : FOREIGN));
            if (PeerFrame.fits(bytes)) {
                return bytes;
            }
            LOG.warn("an answer of {} bytes is too large to be given", bytes.length);
            return NONE;
        } catch (RuntimeException e) {
            LOG.debug("no answer to a question", e);
            return NONE;
        }
    }

    /**
     * Whether the request comes from this cluster. Nodes and groups have the same names in different clusters, and an
     * address may come to belong to a node of another cluster. A request for an introduction is always answered.
     */
    private boolean isForUs(PeerRequest question, long asking) {
        long own = cluster.getAsLong();
        return asking == own || asking == 0 || own == 0 || question instanceof PeerRequest.Introduce;
    }
}
