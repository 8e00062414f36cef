package io.holdfast.client;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Allocates consecutive ports below the ephemeral range. The operating system could give an ephemeral port to another
 * test before its node has started, or after the node has stopped while its clients are still retrying.
 */
public final class Ports {

    private static final int FIRST = 30_000;
    private static final int STARTS = 2_000;

    private static int next = Integer.getInteger(
            "holdfast.port", FIRST + ThreadLocalRandom.current().nextInt(STARTS));

    private Ports() {}

    /** Returns a free port that has not been returned before. {@code -Dholdfast.port} sets the first one. */
    public static synchronized int next() throws IOException {
        while (!isFree(next)) {
            next++;
        }
        return next++;
    }

    private static boolean isFree(int port) throws IOException {
        // Does not listen, because a child process that is just starting would briefly keep the port occupied.
        try (var socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (BindException e) {
            return false;
        }
    }
}
