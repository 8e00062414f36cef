package io.holdfast.bench;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** A connection that implements the subset of the Redis protocol that is measured. Commands can be pipelined. */
final class RespConnection implements AutoCloseable {

    private final TcpConnection connection;

    RespConnection(Endpoint endpoint, int timeoutMillis) {
        this.connection = new TcpConnection(endpoint, timeoutMillis);
    }

    void open() throws IOException {
        connection.open();
    }

    /** Encodes a command. Callers can reuse the result for constant commands. */
    static byte[] command(String... words) {
        var bytes = new ByteArrayOutputStream();
        bytes.writeBytes(ascii("*" + words.length + "\r\n"));
        for (String word : words) {
            byte[] text = word.getBytes(StandardCharsets.UTF_8);
            bytes.writeBytes(ascii("$" + text.length + "\r\n"));
            bytes.writeBytes(text);
            bytes.writeBytes(ascii("\r\n"));
        }
        return bytes.toByteArray();
    }

    void send(byte[] commands) throws IOException {
        connection.out().write(commands);
    }

    void send(String... words) throws IOException {
        send(command(words));
    }

    /** The next reply as text, or "" for nil; throws an exception for an error reply. */
    String reply() throws IOException {
        String line = line();
        String rest = line.substring(1);
        return switch (line.charAt(0)) {
            case '+', ':' -> rest;
            case '$' -> bulk(Integer.parseInt(rest));
            case '-' -> throw new IOException("Redis: " + rest);
            default -> throw new IOException("unsupported reply: " + line);
        };
    }

    private String bulk(int length) throws IOException {
        if (length < 0) {
            return "";
        }
        byte[] text = connection.in().readNBytes(length);
        line();
        return new String(text, StandardCharsets.UTF_8);
    }

    private String line() throws IOException {
        String text = TcpConnection.line(connection.in());
        return text.isEmpty() ? " " : text;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public void close() {
        connection.close();
    }
}
