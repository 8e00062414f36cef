package io.holdfast.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The performance options that the launcher and the image give the JVM of a node. */
public final class JvmTuning {

    /** The garbage collector options of the container image and the packages. */
    public static final List<String> G1 = List.of(
            "-XX:+UseG1GC",
            "-XX:MaxGCPauseMillis=30",
            "-XX:G1PeriodicGCInterval=20000",
            "-XX:TrimNativeHeapInterval=60000");

    private JvmTuning() {}

    public static List<String> options() {
        var options = new ArrayList<>(List.of("-XX:MaxTenuringThreshold=1", "-XX:MetaspaceSize=256m"));
        if (hasHugePagesOnRequest()) {
            options.add("-XX:+UseTransparentHugePages");
        }
        return options;
    }

    private static boolean hasHugePagesOnRequest() {
        try {
            return Files.readString(Path.of("/sys/kernel/mm/transparent_hugepage/enabled"))
                    .contains("[madvise]");
        } catch (IOException _) {
            return false;
        }
    }
}
