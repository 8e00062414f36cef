package io.holdfast.bench;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * What a NATS server sends: a line, and after that of a message its payload.
 *
 * @param replyTo the subject for the answer to a message, or ""
 */
record NatsFrame(String line, String replyTo, byte[] payload) {

    /** Fails for an error, and for a message with headers, which here can only be a status like "no responders". */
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

    /** The bytes that publish a payload of ASCII; {@code replyTo} may be empty. */
    static byte[] publication(String subject, String replyTo, String payload) {
        var subjects = replyTo.isEmpty() ? subject : subject + " " + replyTo;
        return ("PUB " + subjects + " " + payload.length() + "\r\n" + payload + "\r\n")
                .getBytes(StandardCharsets.US_ASCII);
    }

    boolean isMessage() {
        return line.startsWith("MSG ");
    }
}
