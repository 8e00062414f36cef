package io.holdfast.bench;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * A frame from a NATS server: a control line, followed by a payload if it is a message.
 *
 * @param replyTo the reply subject of a message, or ""
 */
record NatsFrame(String line, String replyTo, byte[] payload) {

    /**
     * Reads a frame. Throws on an error frame or a message with headers, which here can only be a status such as "no
     * responders".
     */
    static NatsFrame read(InputStream in) throws IOException {
        String line = TcpConnection.line(in);
        if (line.startsWith("-ERR") || line.startsWith("HMSG ")) {
            throw new IOException("NATS: " + (line.startsWith("-") ? line : TcpConnection.line(in)));
        }
        if (!line.startsWith("MSG ")) {
            return new NatsFrame(line, "", new byte[0]);
        }
        // MSG subject subscription [reply-to] bytes
        String[] words = line.split(" ");
        byte[] payload = in.readNBytes(Integer.parseInt(words[words.length - 1]));
        if (!TcpConnection.line(in).isEmpty()) {
            throw new IOException("a payload that is longer than announced: " + line);
        }
        return new NatsFrame(line, words.length > 4 ? words[3] : "", payload);
    }

    /** Encodes a PUB command with an ASCII payload; {@code replyTo} may be empty. */
    static byte[] publication(String subject, String replyTo, String payload) {
        var subjects = replyTo.isEmpty() ? subject : subject + " " + replyTo;
        return ("PUB " + subjects + " " + payload.length() + "\r\n" + payload + "\r\n")
                .getBytes(StandardCharsets.US_ASCII);
    }

    boolean isMessage() {
        return line.startsWith("MSG ");
    }
}
