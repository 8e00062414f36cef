package io.holdfast.bench;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** An AMQP 0-9-1 frame: type, channel, length, payload, and a frame-end byte. */
record AmqpFrame(int type, byte[] payload) {

    static final int METHOD = 1;
    static final int HEADER = 2;
    static final int BODY = 3;
    static final int BYTES_MAX = 131_072;

    private static final int END = 0xCE;

    /** Builds a payload of big-endian integers and length-prefixed strings. */
    static final class Fields {

        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        Fields number(int width, long value) {
            write(bytes, width, value);
            return this;
        }

        Fields shortText(String text) {
            return sized(1, text.getBytes(StandardCharsets.UTF_8));
        }

        Fields longText(String text) {
            return sized(4, text.getBytes(StandardCharsets.UTF_8));
        }

        Fields table(Fields entries) {
            return sized(4, entries.bytes.toByteArray());
        }

        private Fields sized(int width, byte[] value) {
            number(width, value.length);
            bytes.writeBytes(value);
            return this;
        }

        AmqpFrame as(int type) {
            return new AmqpFrame(type, bytes.toByteArray());
        }
    }

    /** Starts a method payload. The upper 16 bits of the method number are the class id. */
    static Fields method(int method) {
        return new Fields().number(4, method);
    }

    void appendTo(ByteArrayOutputStream out, int channel) {
        out.write(type);
        write(out, 2, channel);
        write(out, 4, payload.length);
        out.writeBytes(payload);
        out.write(END);
    }

    private static void write(ByteArrayOutputStream out, int width, long value) {
        for (int shift = 8 * (width - 1); shift >= 0; shift -= 8) {
            out.write((int) (value >>> shift));
        }
    }

    static AmqpFrame read(DataInputStream in) throws IOException {
        int type = in.readUnsignedByte();
        in.skipNBytes(2); // skip the channel number
        int length = in.readInt();
        if (length < 0 || length > BYTES_MAX) {
            throw new IOException("an AMQP frame of " + length + " bytes");
        }
        byte[] payload = in.readNBytes(length);
        if (in.read() != END) {
            throw new IOException("an AMQP frame without its end");
        }
        return new AmqpFrame(type, payload);
    }

    /** Returns the arguments of this method; fails with the server's message if the frame is anything else. */
    ByteBuffer argumentsOf(int method) throws IOException {
        var arguments = ByteBuffer.wrap(payload);
        int found = type == METHOD ? arguments.getInt() : 0;
        if (found != method) {
            throw new IOException("expected AMQP method %08x, got %08x: %s".formatted(method, found, words()));
        }
        return arguments;
    }

    /** The printable parts of the payload. */
    String words() {
        return new String(payload, StandardCharsets.ISO_8859_1).replaceAll("[^ -~]+", " ");
    }
}
