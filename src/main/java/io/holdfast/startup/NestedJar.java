package io.holdfast.startup;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Replaces Spring Boot's loader for nested jars, which can deadlock virtual threads. A thread that looks up a resource
 * takes the monitor of one nested jar, and unmounts while it waits for a monitor that all of them share. Threads that
 * load classes cannot unmount, and wait for the first monitor on all carriers.
 */
public final class NestedJar {

    private NestedJar() {}

    /** Returns the loader with which to run the application; empty to keep the current one. */
    public static Optional<ClassLoader> replacementLoader(List<String> arguments, PrintStream err) {
        if (!isInUse()) {
            return Optional.empty();
        }
        var jar = System.getProperty("java.class.path");
        if (!System.getProperty("sun.java.command", "").startsWith(jar)) {
            // Another launcher may have added libraries, which an unpacked copy would lack.
            return warn(err, "start it with \"java -jar\"");
        }
        try {
            return Optional.of(CacheLocations.unpack(Path.of(jar), arguments, System.getenv()));
        } catch (IOException e) {
            return warn(
                    err,
                    "set XDG_CACHE_HOME to a directory that only this user can write, or extract the jar with"
                            + " \"java -Djarmode=tools -jar\" " + e.getMessage());
        }
    }

    /** Whether this class was loaded from the executable jar. */
    static boolean isInUse() {
        var source = NestedJar.class.getProtectionDomain().getCodeSource();
        return source != null && source.getLocation().toString().startsWith("jar:nested:");
    }

    private static Optional<ClassLoader> warn(PrintStream err, String remedy) {
        err.println(
                "holdfast: the jar is not extracted, so loading classes can block all requests under load; " + remedy);
        return Optional.empty();
    }
}
