package io.holdfast.raft.transport;

import java.io.IOException;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerMethodDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** The server side of a {@link SocketCall}. A failure is signalled by closing the connection. */
final class SocketServerCall<Q, A> extends ServerCall<Q, A> {

    /** The idle timeout is long, so that calls survive a pause of the caller. */
    private static final int SILENT_MILLIS = 60_000;

    private final ServerMethodDefinition<Q, A> method;
    private final MessageSocket socket;
    private volatile Listener<Q> listener = new Listener<>() {};
    private volatile boolean completed;
    private volatile boolean cancelled;

    SocketServerCall(Handshake.Connection connection, ServerMethodDefinition<Q, A> method) throws IOException {
        this.method = method;
        this.socket = new MessageSocket(connection, SILENT_MILLIS, () -> listener.onReady());
    }

    /** Handles requests on this thread; throws when the connection ends. */
    void receiveAll() throws IOException {
        listener = method.getServerCallHandler().startCall(this, new Metadata());
        try {
            while (true) {
                var message = socket.receive();
                if (message == null) {
                    listener.onHalfClose();
                } else {
                    listener.onMessage(getMethodDescriptor().parseRequest(message));
                }
            }
        } finally {
            socket.close();
            cancelled = !completed;
            if (cancelled) {
                listener.onCancel();
            } else {
                listener.onComplete();
            }
        }
    }

    @Override
    public void request(int count) {
        // Messages are delivered as they arrive.
    }

    @Override
    public void sendHeaders(Metadata headers) {
        // This transport has no headers.
    }

    @Override
    public boolean isReady() {
        return socket.isReady();
    }

    @Override
    public void sendMessage(A message) {
        socket.send(getMethodDescriptor().streamResponse(message));
    }

    /** After a success the caller closes the connection, once it has read everything. */
    @Override
    public void close(Status status, Metadata trailers) {
        if (status.isOk()) {
            completed = true;
            socket.sendEnd();
        } else {
            socket.close();
        }
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method.getMethodDescriptor();
    }
}
