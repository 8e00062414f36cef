package io.holdfast.console;

import io.holdfast.fixture.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.springframework.util.FileSystemUtils;

/**
 * The npm packages that check the web console, installed next to a copy of its sources. Without npm, tests are
 * skipped; with {@code -Dholdfast.npm=required}, they fail instead.
 */
final class ConsoleTools {

    private static final Path SOURCES = Path.of("src/main/resources/console");
    private static final Path SETTINGS = Path.of("src/test/resources/console");
    private static final Path HOME = Path.of("target/console");

    private static boolean installed;

    private ConsoleTools() {}

    /** Installs the packages, once per JVM. */
    static synchronized Path installed() throws IOException {
        var npm = new Tool("npm");
        npm.isNeeded();
        if (!installed) {
            FileSystemUtils.deleteRecursively(HOME.resolve("console"));
            FileSystemUtils.copyRecursively(SETTINGS, HOME);
            FileSystemUtils.copyRecursively(SOURCES, HOME.resolve("console"));
            npm.run(
                    "install",
                    "--prefix",
                    HOME.toString(),
                    "--no-package-lock",
                    "--no-audit",
                    "--no-fund",
                    "--prefer-offline");
            installed = true;
        }
        return HOME;
    }

    /** The path of a file in an installed package. */
    static Path file(String path) throws IOException {
        var file = installed().resolve("node_modules").resolve(path);
        if (!Files.exists(file)) {
            throw new IOException(file + " does not exist");
        }
        return file;
    }
}
