package io.holdfast.bench;

import java.io.ByteArrayOutputStream;
import java.io.IOException;

/** A connection that sends one frame and receives one, each with a length prefix. */
final class FramedConnection implements AutoCloseable {

    private final Endpoint endpoint;
    private final TcpConnection connection;
    private final Frame frame = new Frame();
    private final ByteArrayOutputStream deferred = new ByteArrayOutputStream();

    FramedConnection(Endpoint endpoint, int timeoutMillis) {
        this.endpoint = endpoint;
        this.connection = new TcpConnection(endpoint, timeoutMillis);
    }

    void open() throws IOException {
        deferred.reset();
        connection.open();
    }

    boolean isOpen() {
        return connection.isOpen();
    }

    /** Clears and returns the connection's reusable frame. Fill it, then call {@link #exchange}. */
    Frame begin() {
        return frame.clear();
    }

    /** Buffers the frame, so that it is sent together with the next one. */
    void defer() throws IOException {
        frame.sendTo(deferred);
    }

    /** Sends the frame, and reads the first response into it. */
    Frame exchange() throws IOException {
        defer();
        return next();
    }

    /** Flushes buffered frames, and reads the next response. */
    Frame next() throws IOException {
        try {
            connection.send(deferred);
            frame.readFrom(connection.in());
            return frame;
        } catch (IOException e) {
            close();
            throw new IOException(endpoint.authority() + ": " + e, e);
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
