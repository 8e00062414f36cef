package io.holdfast.bench;

import java.io.IOException;

/** A connection that sends one frame and receives one, each with a length prefix. */
final class FramedConnection implements AutoCloseable {

    private final Endpoint endpoint;
    private final TcpConnection connection;
    private final Frame frame = new Frame();

    FramedConnection(Endpoint endpoint, int timeoutMillis) {
        this.endpoint = endpoint;
        this.connection = new TcpConnection(endpoint, timeoutMillis);
    }

    void open() throws IOException {
        connection.open();
    }

    boolean isOpen() {
        return connection.isOpen();
    }

    /** The frame of this connection, cleared: fill it, then call {@link #exchange}. */
    Frame begin() {
        return frame.clear();
    }

    /** Sends the frame and reads the answer into it. */
    Frame exchange() throws IOException {
        try {
            frame.sendTo(connection.out());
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
