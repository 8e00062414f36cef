package io.holdfast.testing;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;

/** A connection over a path that silently drops large packets: such a write is lost, and holds up all later ones. */
public final class BlackHoleSocket extends Socket {

    public static final int PACKET_BYTES_MAX = 1_400;

    private volatile boolean isStalled;

    @Override
    public OutputStream getOutputStream() throws IOException {
        return new FilterOutputStream(super.getOutputStream()) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                if (length > PACKET_BYTES_MAX) {
                    isStalled = true;
                } else if (!isStalled) {
                    out.write(bytes, offset, length);
                }
            }
        };
    }
}
