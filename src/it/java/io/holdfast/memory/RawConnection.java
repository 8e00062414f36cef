package io.holdfast.memory;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Locale;

/** A connection with one request, whose response stays at the node until the test reads it. */
final class RawConnection implements AutoCloseable {

    /** The status of a request whose connection the node has closed, because it refused the rest of the body. */
    static final int CLOSED = -1;

    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int WINDOW_BYTES = 32 * 1_024;
    private static final int KEPT_BYTES = 4_096;

    /** @param start the beginning of the body */
    record Response(int status, String start) {}

    private final Socket socket = new Socket();
    private boolean isAnswered;

    RawConnection(int port) {
        try {
            socket.setReceiveBufferSize(WINDOW_BYTES);
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    RawConnection send(RawRequest request) {
        try {
            request.writeTo(socket.getOutputStream());
        } catch (IOException _) {
            // The node has refused the rest. Its response may still be readable.
        }
        return this;
    }

    /** Sends the beginning of a request whose headers never end. */
    RawConnection sendIncompleteHeaders() {
        try {
            socket.getOutputStream().write("GET /api/v1/cluster HTTP/1.1\r\nHost: loc".getBytes(UTF_8));
        } catch (IOException _) {
            // The node has closed the connection.
        }
        return this;
    }

    /** Returns whether a response with this status has arrived since the last call. */
    boolean hasResponse(int status) {
        try {
            if (isAnswered || socket.getInputStream().available() == 0) {
                return false;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        isAnswered = true;
        return read().status() == status;
    }

    /** Reads the status and the headers, and the body unless it is a stream. */
    Response read() {
        try {
            var in = new BufferedInputStream(socket.getInputStream());
            int status = Integer.parseInt(line(in).split(" ", -1)[1]);
            long length = 0;
            for (var header = line(in); !header.isEmpty(); header = line(in)) {
                if (header.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
                    length = Long.parseLong(
                            header.substring(header.indexOf(':') + 1).strip());
                }
            }
            var start = in.readNBytes((int) Math.min(length, KEPT_BYTES));
            in.skipNBytes(length - start.length);
            return new Response(status, new String(start, UTF_8));
        } catch (SocketTimeoutException e) {
            throw new AssertionError("the node has not responded", e);
        } catch (IOException e) {
            return new Response(CLOSED, e.toString());
        }
    }

    private static String line(InputStream in) throws IOException {
        var line = new StringBuilder();
        for (int octet = in.read(); octet != '\n'; octet = in.read()) {
            if (octet < 0) {
                throw new EOFException();
            }
            line.append((char) octet);
        }
        return line.toString().strip();
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
