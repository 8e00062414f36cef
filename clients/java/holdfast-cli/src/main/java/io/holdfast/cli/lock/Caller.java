package io.holdfast.cli.lock;

import io.holdfast.cli.core.Shell;
import java.io.IOException;
import java.util.List;

/** Names the user of this program to others who inspect a lock or a session. */
public final class Caller {

    private Caller() {}

    public static String name(Shell shell) {
        return System.getProperty("user.name") + "@" + host(shell);
    }

    /** The JDK would look the name up in DNS, which can take seconds. */
    private static String host(Shell shell) {
        try (var output = shell.process(List.of("hostname")).start().inputReader()) {
            return output.lines().findFirst().orElse("here");
        } catch (IOException _) {
            return shell.environment().getOrDefault("HOSTNAME", "here");
        }
    }
}
