package io.holdfast.cli.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Tells {@code holdfast.cmd}, which cannot compare the times of files, whether it has to build this program. */
public final class BuildCheck {

    private static final List<String> INPUTS = List.of(
            "pom.xml",
            "holdfast-client/pom.xml",
            "holdfast-client/src/main",
            "holdfast-cli/pom.xml",
            "holdfast-cli/src/main",
            "holdfast-cli/target/holdfast-cli.jar");

    private BuildCheck() {}

    /** @param arguments the directory of the clients, and the file that a build writes last */
    public static void main(String[] arguments) throws IOException {
        System.exit(isOutdated(Path.of(arguments[1]), Path.of(arguments[0]), INPUTS) ? 1 : 0);
    }

    /** Returns whether the product is missing, or older than a file in one of the inputs that exist. */
    static boolean isOutdated(Path product, Path directory, List<String> inputs) throws IOException {
        if (!Files.isRegularFile(product)) {
            return true;
        }
        var built = Files.getLastModifiedTime(product);
        for (var input :
                inputs.stream().map(directory::resolve).filter(Files::exists).toList()) {
            try (var newer = Files.find(
                    input,
                    Integer.MAX_VALUE,
                    (_, file) -> file.isRegularFile() && file.lastModifiedTime().compareTo(built) > 0)) {
                if (newer.findAny().isPresent()) {
                    return true;
                }
            }
        }
        return false;
    }
}
