package io.holdfast.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Finds free ports below the ephemeral range, so that a node's port is still free when it restarts. Give concurrent
 * test runs separate ranges with {@code -Dholdfast.ports=FIRST_PORT}. Each range is divided among up to four processes
 * of the run.
 */
public final class Ports {

    public static final int COUNT = 2_500;
    public static final int FIRST = Integer.getInteger("holdfast.ports", 20_000)
            + (Integer.getInteger("holdfast.test-process", 1) - 1) % 4 * COUNT;

    private static final AtomicInteger NEXT =
            new AtomicInteger((int) (ProcessHandle.current().pid() * 97 % COUNT));

    private Ports() {}

    public static int free() {
        for (int tries = 0; tries < COUNT; tries++) {
            int port = FIRST + Math.floorMod(NEXT.getAndIncrement(), COUNT);
            if (isFree(port)) {
                return port;
            }
        }
        throw new IllegalStateException("no free port from " + FIRST + " on");
    }

    public static int[] free(int count) {
        return IntStream.generate(Ports::free).limit(count).toArray();
    }

    public static boolean isFree(int port) {
        try (var socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
