package io.holdfast.client;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Blocking access to the bytes of a connection. */
interface ByteStream {

    /** Reads at least one byte into a buffer that has room. Returns false instead at the end of the stream. */
    boolean read(ByteBuffer target) throws IOException, InterruptedException;

    /** Writes all remaining bytes of the buffer. */
    void write(ByteBuffer source) throws IOException, InterruptedException;
}
