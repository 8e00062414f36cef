package io.holdfast.bench;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;

/** A socket with buffered input, used by the clients for the peers' native protocols. */
final class TcpConnection implements AutoCloseable {

    private static final int CONNECT_MILLIS = 3_000;
    private static final int BUFFER_BYTES = 1 << 16;

    private final Endpoint endpoint;
    private final int timeoutMillis;
    private Socket socket = new Socket();
    private DataInputStream in = new DataInputStream(InputStream.nullInputStream());

    TcpConnection(Endpoint endpoint, int timeoutMillis) {
        this.endpoint = endpoint;
        this.timeoutMillis = timeoutMillis;
    }

    void open() throws IOException {
        close();
        socket = new Socket();
        socket.setTcpNoDelay(true);
        socket.connect(endpoint.address(), CONNECT_MILLIS);
        socket.setSoTimeout(timeoutMillis);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
    }

    DataInputStream in() {
        return in;
    }

    OutputStream out() throws IOException {
        return socket.getOutputStream();
    }

    /** Sends the buffer in one write, and clears it. */
    void send(ByteArrayOutputStream gathered) throws IOException {
        gathered.writeTo(out());
        gathered.reset();
    }

    /** Whether a byte or the end of the input arrives within this time, which may be zero. Consumes nothing. */
    boolean awaitInput(int millis) throws IOException {
        if (millis == 0) {
            return in.available() > 0;
        }
        socket.setSoTimeout(millis);
        try {
            in.mark(1);
            in.read();
            in.reset();
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        } finally {
            socket.setSoTimeout(timeoutMillis);
        }
    }

    /** Reads a line of ASCII, and drops the CR LF at its end. */
    static String line(InputStream in) throws IOException {
        var text = new StringBuilder();
        for (int b = in.read(); b != '\n'; b = in.read()) {
            if (b < 0) {
                throw new EOFException("the server closed the connection");
            }
            text.append((char) b);
        }
        return text.substring(0, Math.max(0, text.length() - 1));
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            // the connection is closed either way
        }
    }
}
