package io.holdfast.raft.transport;

import io.holdfast.concurrent.PlatformThreads;
import io.holdfast.security.tls.NodeCertificates;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call that connects in the background, and then continues as a {@link SocketCall}. Messages sent before that are
 * queued.
 */
final class ConnectingCall<Q, A> extends ClientCall<Q, A> implements DeliveryProgress {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectingCall.class);

    private final String address;
    private final Supplier<Socket> sockets;
    private final MethodDescriptor<Q, A> method;
    private final @Nullable NodeCertificates certificates;
    private final CertificateBackoff backoff;
    private final Queue<Consumer<ClientCall<Q, A>>> early = new ArrayDeque<>();
    private volatile @Nullable Socket socket;
    private volatile @Nullable SocketCall<Q, A> connected;
    private volatile boolean cancelled;

    ConnectingCall(
            String address,
            MethodDescriptor<Q, A> method,
            Supplier<Socket> sockets,
            @Nullable NodeCertificates certificates,
            CertificateBackoff backoff) {
        this.backoff = backoff;
        this.address = address;
        this.sockets = sockets;
        this.method = method;
        this.certificates = certificates;
    }

    @Override
    public void start(Listener<A> listener, Metadata headers) {
        // A platform thread: a virtual thread would queue behind client requests.
        PlatformThreads.start("peer-caller", () -> run(listener));
    }

    private void run(Listener<A> listener) {
        SocketCall<Q, A> call;
        try {
            call = new SocketCall<>(connect(), method, listener);
        } catch (IOException | RuntimeException | Error e) {
            LOG.debug("cannot call {}: {}", address, e.toString());
            Handshake.close(socket);
            listener.onClose(Status.UNAVAILABLE.withDescription(e.toString()).withCause(e), new Metadata());
            return;
        }
        synchronized (early) {
            early.forEach(step -> step.accept(call));
            early.clear();
            connected = call;
        }
        if (call.isReady()) {
            listener.onReady();
        }
        call.receiveAll();
    }

    private Handshake.Connection connect() throws IOException {
        backoff.check(System.nanoTime());
        try {
            return Handshake.connect(this::newSocket, address, method.getFullMethodName(), certificates);
        } catch (SSLException e) {
            backoff.record(e, System.nanoTime());
            throw e;
        }
    }

    private Socket newSocket() {
        var fresh = sockets.get();
        socket = fresh;
        if (cancelled) {
            Handshake.close(fresh);
        }
        return fresh;
    }

    private void whenConnected(Consumer<ClientCall<Q, A>> step) {
        var call = connected;
        if (call == null) {
            synchronized (early) {
                call = connected;
                if (call == null) {
                    early.add(step);
                    return;
                }
            }
        }
        step.accept(call);
    }

    @Override
    public boolean isReady() {
        var call = connected;
        return call != null && call.isReady();
    }

    @Override
    public void request(int count) {
        whenConnected(call -> call.request(count));
    }

    @Override
    public void sendMessage(Q message) {
        whenConnected(call -> call.sendMessage(message));
    }

    @Override
    public void halfClose() {
        whenConnected(ClientCall::halfClose);
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        cancelled = true;
        Handshake.close(socket);
        whenConnected(call -> call.cancel(message, cause));
    }

    @Override
    public long sentBytes() {
        var call = connected;
        return call == null ? 0 : call.progress().sentBytes();
    }

    @Override
    public long deliveredBytes() {
        var call = connected;
        return call == null ? 0 : call.progress().deliveredBytes();
    }
}
