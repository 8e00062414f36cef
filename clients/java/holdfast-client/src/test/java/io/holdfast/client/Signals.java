package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;

/** Sends POSIX signals to the processes of a test. */
final class Signals {

    private Signals() {}

    static void send(Process process, String signal) throws IOException, InterruptedException {
        var kill = new ProcessBuilder("sh", "-c", "kill -" + signal + " " + process.pid()).start();
        assertEquals(0, kill.waitFor());
    }
}
