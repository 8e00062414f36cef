package io.holdfast.test;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.core.env.PropertyResolver;

/**
 * Finds a Java installation that can run the server.
 *
 * @param directories the directories whose subdirectories may be JDKs
 */
record JavaLocator(PropertyResolver environment, List<Path> directories) {

    private static final int REQUIRED_VERSION = 25;
    private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"(\\d+)");

    static JavaLocator of(PropertyResolver environment) {
        var user = Path.of(System.getProperty("user.home"));
        return new JavaLocator(
                environment,
                List.of(
                        Path.of("/usr/lib/jvm"),
                        Path.of("/Library/Java/JavaVirtualMachines"),
                        user.resolve("Library/Java/JavaVirtualMachines"),
                        user.resolve(".sdkman/candidates/java"),
                        user.resolve(".jdks")));
    }

    /** Returns the home directory. An explicit choice is never replaced by another installation. */
    Path find() {
        for (var setting : List.of("holdfast.test.java-home", "HOLDFAST_JAVA_HOME")) {
            var chosen = environment.getProperty(setting, "");
            if (!chosen.isEmpty()) {
                if (!isSuitable(Path.of(chosen))) {
                    throw missing(setting + " is " + chosen + ", which is not such an installation", setting);
                }
                return Path.of(chosen);
            }
        }
        return candidates()
                .filter(JavaLocator::isSuitable)
                .findFirst()
                .orElseThrow(() ->
                        missing("there is none in JAVA_HOME, on the PATH or in " + directories, "HOLDFAST_JAVA_HOME"));
    }

    private Stream<Path> candidates() {
        var current = Stream.of("JAVA_HOME", "java.home").map(name -> Path.of(environment.getProperty(name, "")));
        var onPath = Stream.of(environment.getProperty("PATH", "").split(File.pathSeparator))
                .flatMap(JavaLocator::homeOfJavaIn);
        var installed = directories.stream()
                .flatMap(directory -> Stream.ofNullable(directory.toFile().listFiles()))
                .flatMap(homes -> Stream.of(homes).map(File::toPath).sorted())
                .flatMap(home -> Stream.of(home, home.resolve("Contents/Home")));
        return Stream.concat(current, Stream.concat(onPath, installed));
    }

    private static Stream<Path> homeOfJavaIn(String directory) {
        try {
            return Stream.of(new File(directory, "java")
                    .getCanonicalFile()
                    .toPath()
                    .resolve("../..")
                    .normalize());
        } catch (IOException e) {
            return Stream.empty();
        }
    }

    private static boolean isSuitable(Path home) {
        try {
            var version = VERSION.matcher(Files.readString(home.resolve("release")));
            return version.find() && Integer.parseInt(version.group(1)) >= REQUIRED_VERSION;
        } catch (IOException e) {
            return false;
        }
    }

    private static IllegalStateException missing(String cause, String setting) {
        return new IllegalStateException("the Holdfast node for tests requires Java " + REQUIRED_VERSION
                + " or later, but " + cause + "; install a JDK " + REQUIRED_VERSION + " and set " + setting
                + " to its directory. The application can keep its Java version");
    }
}
