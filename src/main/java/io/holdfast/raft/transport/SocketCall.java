package io.holdfast.raft.transport;

import java.io.IOException;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * The caller's end of a call over a socket. Responses reach the listener on the thread that reads them, so a slow
 * listener slows the sender down. {@code onReady} can come on another thread meanwhile.
 */
final class SocketCall<Q, A> extends ClientCall<Q, A> {

    private final MessageSocket socket;
    private final MethodDescriptor<Q, A> method;
    private final Listener<A> listener;

    SocketCall(Handshake.Connection connection, MethodDescriptor<Q, A> method, Listener<A> listener)
            throws IOException {
        this.socket = new MessageSocket(connection, PeerChannel.SILENT_MILLIS, listener::onReady);
        this.method = method;
        this.listener = listener;
    }

    DeliveryProgress progress() {
        return socket;
    }

    /** Returns when the call has ended. */
    void receiveAll() {
        var status = Status.OK;
        try {
            for (var message = socket.receive(); message != null; message = socket.receive()) {
                listener.onMessage(method.parseResponse(message));
            }
        } catch (IOException | RuntimeException | Error e) {
            status = Status.UNAVAILABLE.withDescription(e.toString()).withCause(e);
        }
        socket.close();
        listener.onClose(status, new Metadata());
    }

    @Override
    public void start(Listener<A> same, Metadata headers) {
        // The method name was sent in the handshake, and this transport has no headers.
    }

    @Override
    public void request(int count) {
        // Messages are delivered as they arrive.
    }

    @Override
    public boolean isReady() {
        return socket.isReady();
    }

    @Override
    public void sendMessage(Q message) {
        socket.send(method.streamRequest(message));
    }

    @Override
    public void halfClose() {
        socket.sendEnd();
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        socket.close();
    }
}
