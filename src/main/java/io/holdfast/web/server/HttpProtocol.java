package io.holdfast.web.server;

import io.holdfast.web.load.LoadLimit;
import io.holdfast.web.routing.DisconnectDetection;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.coyote.Processor;
import org.apache.coyote.UpgradeProtocol;
import org.apache.coyote.http11.Http11NioProtocol;
import org.apache.coyote.http11.Http11Processor;
import org.apache.coyote.http2.Http2Protocol;
import org.apache.tomcat.util.net.AbstractEndpoint.Handler.SocketState;
import org.apache.tomcat.util.net.ApplicationBufferHandler;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;

/**
 * Tomcat's HTTP/1.1 protocol with the {@link HttpEndpoint}, {@link DisconnectDetection} and our settings for HTTP/2.
 *
 * <p>Tomcat instantiates this class by its name.
 */
public final class HttpProtocol extends Http11NioProtocol {

    /** One more than the credit for a request's headers, so that a flood of cancelled requests still counts as abuse. */
    private static final int RESET_OVERHEAD = 21;

    /**
     * How long an HTTP/2 connection accepts requests after it has announced a shutdown. A later one ends the connection with
     * all of its requests. By default, Tomcat allows one round trip, which it cannot measure without pings.
     */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);

    /**
     * An eighth of Tomcat's default, for the buffers whose size does not affect the number of system calls. They take a
     * large part of the memory of a waiting request.
     */
    private static final int BUFFER_BYTES = 1_024;

    /**
     * Tomcat charges this, divided by its size, for each DATA frame that does not end its stream, and closes a connection
     * whose charges outweigh its requests. By default, bodies of up to 12 bytes do.
     */
    private static final int DATA_OVERHEAD = 32;

    private final AtomicInteger serving = new AtomicInteger();

    /** The connections that occupy a processor while they wait for the rest of their headers. */
    private final Set<SocketWrapperBase<?>> incomplete = ConcurrentHashMap.newKeySet();

    private volatile BooleanSupplier isShedding = () -> false;

    public HttpProtocol() {
        super(new HttpEndpoint());
        getEndpoint().getSocketProperties().setAppReadBufSize(BUFFER_BYTES);
        setMaxTrailerSize(BUFFER_BYTES);
    }

    /** Charges the memory of the open connections to the limit, which then decides whether another is accepted. */
    public void chargeConnectionsTo(LoadLimit loadLimit) {
        var endpoint = (HttpEndpoint) getEndpoint();
        endpoint.acceptOnlyIf(() -> {
            incomplete.removeIf(SocketWrapperBase::isClosed);
            return loadLimit.acceptsConnections();
        });
        loadLimit.countConnections(endpoint::connectionBytes, () -> serving.get() + incomplete.size());
        isShedding = loadLimit::shedsConnections;
    }

    /** The size of the servlet's output buffer. */
    @Override
    public int getDesiredBufferSize() {
        return BUFFER_BYTES;
    }

    @Override
    public void addUpgradeProtocol(UpgradeProtocol protocol) {
        if (protocol instanceof Http2Protocol http2) {
            // By default, only 20 of 100 streams run: requests that wait for a lock would block its release.
            http2.setMaxConcurrentStreamExecution((int) http2.getMaxConcurrentStreams());
            // Tomcat closes a connection whose resets outweigh its requests. By default, four cancelled polls do.
            http2.setOverheadResetFactor(RESET_OVERHEAD);
            http2.setOverheadDataThreshold(DATA_OVERHEAD);
            // A proxy that adds or terminates TLS may keep the scheme of its client.
            http2.setAllowSchemeMismatch(true);
            // Tomcat never releases a connection whose first ping fails.
            http2.setInitiatePingDisabled(true);
            http2.setDrainTimeout(DRAIN_TIMEOUT.toNanos());
        }
        super.addUpgradeProtocol(protocol);
    }

    @Override
    protected Processor createProcessor() {
        return new CountedRequests();
    }

    private final class CountedRequests extends Http11Processor {

        private CountedRequests() {
            super(HttpProtocol.this, HttpProtocol.this.getAdapter());
        }

        /** Returns {@code OPEN} if the connection is between two requests; the poller then waits for the next. */
        @Override
        public SocketState service(SocketWrapperBase<?> connection) throws IOException {
            DisconnectDetection.note(request, connection);
            incomplete.remove(connection);
            var state = serveCounted(connection);
            if (state != SocketState.LONG) {
                // An idle connection would otherwise retain all buffers of its last request.
                connection.setAppReadBufHandler(ApplicationBufferHandler.EMPTY);
            } else if (!isAsync()) {
                incomplete.add(connection);
                return isShedding.getAsBoolean() ? SocketState.CLOSED : state;
            }
            return state;
        }

        private SocketState serveCounted(SocketWrapperBase<?> connection) throws IOException {
            serving.incrementAndGet();
            try {
                return super.service(connection);
            } finally {
                serving.decrementAndGet();
            }
        }

        /** Tomcat logs a failed TLS handshake as a request, and the node causes one whenever it probes its port. */
        @Override
        public SocketState process(SocketWrapperBase<?> connection, SocketEvent event) throws IOException {
            boolean isProbe = event == SocketEvent.CONNECT_FAIL
                    && Objects.equals(connection.getRemoteAddr(), connection.getLocalAddr());
            return isProbe ? SocketState.CLOSED : super.process(connection, event);
        }
    }
}
