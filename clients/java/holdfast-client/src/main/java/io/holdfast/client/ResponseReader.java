package io.holdfast.client;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/** Parses the HTTP/1.1 responses of one connection. */
final class ResponseReader {

    private static final int HEAD_BYTES_MAX = 384 * 1_024;
    private static final int BODY_BYTES_MAX = 1 << 30;
    private static final int DECODED_BYTES_MAX = 64 << 20;
    private static final int BUFFER_BYTES = 16 * 1_024;
    private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.[01] [1-9][0-9][0-9]( .*)?", Pattern.DOTALL);

    private final ByteStream stream;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).flip();
    private int lineBytesLeft;
    private boolean isReusable;

    ResponseReader(ByteStream stream) {
        this.stream = stream;
    }

    /** Returns whether the connection can carry another request after the last response. */
    boolean isReusable() {
        return isReusable && !buffer.hasRemaining();
    }

    /** Reads a response without its body, skipping interim responses. */
    Reply readHead(URI node) throws IOException, InterruptedException {
        lineBytesLeft = HEAD_BYTES_MAX;
        while (true) {
            var line = line();
            if (!STATUS_LINE.matcher(line).matches()) {
                throw new ProtocolException("the response is not HTTP/1.1; check the scheme and the port of " + node);
            }
            int status = Integer.parseInt(line, 9, 12, 10);
            var headers = headers();
            if (status >= 200) {
                isReusable = line.startsWith("HTTP/1.1")
                        && headers.getOrDefault("Connection", List.of()).stream()
                                .noneMatch(
                                        value -> value.toLowerCase(Locale.ROOT).contains("close"));
                return new Reply(node, status, HttpHeaders.of(headers, (name, value) -> true), new byte[0]);
            }
        }
    }

    Reply read(URI node) throws IOException, InterruptedException {
        var head = readHead(node);
        if (head.status() == 204 || head.status() == 304) {
            return head;
        }
        var body = new ByteArrayOutputStream(0);
        var encoding = head.header("Transfer-Encoding");
        var length = head.header("Content-Length");
        if (encoding.equalsIgnoreCase("chunked")) {
            copyChunks(body);
        } else if (!encoding.isEmpty()) {
            throw new ProtocolException("the response has the unsupported transfer encoding " + encoding);
        } else if (!length.isEmpty()) {
            copy(size(length, 10), body);
        } else {
            isReusable = false;
            while (fill()) {
                copy(buffer.remaining(), body);
            }
        }
        return new Reply(
                node, head.status(), head.headers(), decode(head.header("Content-Encoding"), body.toByteArray()));
    }

    /** Some proxies compress responses although the request does not allow it. */
    private static byte[] decode(String encoding, byte[] body) throws IOException {
        if (encoding.isEmpty() || encoding.equalsIgnoreCase("identity") || body.length == 0) {
            return body;
        }
        if (!encoding.equalsIgnoreCase("gzip")) {
            throw new ProtocolException("the response has the unsupported content encoding " + encoding
                    + "; make the proxy honor Accept-Encoding");
        }
        try (var plain = new GZIPInputStream(new ByteArrayInputStream(body))) {
            var bytes = plain.readNBytes(DECODED_BYTES_MAX);
            if (plain.read() >= 0) {
                throw new ProtocolException("the response expands to more than " + DECODED_BYTES_MAX + " bytes");
            }
            return bytes;
        }
    }

    private Map<String, List<String>> headers() throws IOException, InterruptedException {
        var headers = new TreeMap<String, List<String>>(String.CASE_INSENSITIVE_ORDER);
        List<String> values = null;
        for (var line = line(); !line.isEmpty(); line = line()) {
            if (values != null && (line.charAt(0) == ' ' || line.charAt(0) == '\t')) { // folded: RFC 9112, 5.2
                values.add((values.remove(values.size() - 1) + ' ' + line.trim()).trim());
                continue;
            }
            int colon = line.indexOf(':');
            if (colon <= 0 || line.charAt(0) <= ' ') {
                throw new ProtocolException("the response has a malformed header");
            }
            values = headers.computeIfAbsent(line.substring(0, colon).trim(), name -> new ArrayList<>(1));
            values.add(line.substring(colon + 1).trim());
        }
        return headers;
    }

    private void copyChunks(ByteArrayOutputStream body) throws IOException, InterruptedException {
        while (true) {
            lineBytesLeft = HEAD_BYTES_MAX;
            int size = size(line().split(";", 2)[0].trim(), 16);
            if (size == 0) {
                headers(); // the trailer
                return;
            }
            copy(size, body);
            if (!line().isEmpty()) {
                throw new ProtocolException("a chunk of the response is longer than announced");
            }
        }
    }

    private static int size(String text, int radix) throws ProtocolException {
        try {
            int size = Integer.parseInt(text, radix);
            if (size >= 0) {
                return size;
            }
        } catch (NumberFormatException e) {
            // reported below
        }
        throw new ProtocolException("the response has the invalid length " + text);
    }

    private void copy(int count, ByteArrayOutputStream body) throws IOException, InterruptedException {
        if (count > BODY_BYTES_MAX - body.size()) {
            throw new ProtocolException("the response has more than " + BODY_BYTES_MAX + " bytes");
        }
        for (int left = count; left > 0; ) {
            requireMore();
            int part = Math.min(left, buffer.remaining());
            body.write(buffer.array(), buffer.position(), part);
            buffer.position(buffer.position() + part);
            left -= part;
        }
    }

    private String line() throws IOException, InterruptedException {
        var line = "";
        while (true) {
            requireMore();
            var bytes = buffer.array();
            int begin = buffer.position();
            int end = begin;
            while (end < buffer.limit() && bytes[end] != '\n') {
                end++;
            }
            lineBytesLeft -= end - begin + 1;
            if (lineBytesLeft < 0) {
                throw new ProtocolException("the headers of the response have more than " + HEAD_BYTES_MAX + " bytes");
            }
            line = line.concat(new String(bytes, begin, end - begin, StandardCharsets.ISO_8859_1));
            if (end < buffer.limit()) {
                buffer.position(end + 1);
                return line.endsWith("\r") ? line.substring(0, line.length() - 1) : line;
            }
            buffer.position(end);
        }
    }

    private void requireMore() throws IOException, InterruptedException {
        if (!fill()) {
            throw new EOFException("the connection was closed before the response was complete");
        }
    }

    /** Ensures that the buffer is not empty. Returns false at the end of the stream. */
    private boolean fill() throws IOException, InterruptedException {
        if (buffer.hasRemaining()) {
            return true;
        }
        try {
            return stream.read(buffer.clear());
        } finally {
            buffer.flip();
        }
    }
}
