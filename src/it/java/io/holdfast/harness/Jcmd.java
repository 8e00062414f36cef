package io.holdfast.harness;

import io.holdfast.fixture.Tool;
import java.nio.file.Path;
import java.time.Duration;

/** Runs diagnostic commands in the JVM of a node. */
public final class Jcmd {

    private static final Tool JCMD =
            new Tool(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString());
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private Jcmd() {}

    /** Runs one command per line, asserts that they succeed, and returns their output. */
    public static String run(long pid, String commands) {
        return JCMD.run(TIMEOUT, Long.toString(pid), commands);
    }
}
