package io.holdfast.cli.local;

import static io.holdfast.cli.core.CommandFailure.failed;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.commons.io.FileUtils;

/** Provides the server's jar: that of {@code HOLDFAST_JAR}, or else the checkout's, which it builds if necessary. */
final class ServerBuild {

    /** A local cluster needs no bill of materials. */
    private static final List<String> MAVEN_ARGUMENTS = List.of("-q", "-Pquick", "package", "-Dcyclonedx.skip=true");

    private static final int FAILURE_LINES = 30;

    private final Checkout checkout;
    private final Invocation invocation;
    private final Path sources;

    ServerBuild(Checkout checkout, Invocation invocation) throws IOException {
        this.checkout = checkout;
        this.invocation = invocation;
        sources = checkout.sources();
    }

    Path jar() throws IOException, InterruptedException {
        var given = invocation.shell().variable("HOLDFAST_JAR");
        var jar = given.isEmpty()
                ? sources.resolve("target/holdfast.jar")
                : invocation.shell().path(given);
        if (given.isEmpty() && !Files.isRegularFile(jar)) {
            build("there is none yet");
        } else if (given.isEmpty() && BuildCheck.isOutdated(jar, sources, List.of("pom.xml", "src/main"))) {
            build("sources have changed since");
        }
        if (!Files.isRegularFile(jar)) {
            throw failed(
                    given.isEmpty()
                            ? "the build did not create target/holdfast.jar"
                            : "HOLDFAST_JAR=" + given + ": there is no such file");
        }
        return jar;
    }

    private void build(String reason) throws IOException, InterruptedException {
        var output = invocation.output();
        var log = Files.createDirectories(checkout.state()).resolve("build.log");
        var maven = maven(reason).redirectErrorStream(true).redirectOutput(log.toFile());
        output.say("Building target/holdfast.jar (" + reason
                + "; the first build also downloads dependencies; log: .holdfast/build.log)");
        // The bill of materials of an earlier build may be outdated.
        FileUtils.deleteDirectory(
                sources.resolve("target/classes/META-INF/sbom").toFile());
        var process = maven.start();
        process.getOutputStream().close();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
        try (var progress = new Progress(invocation)) {
            while (process.isAlive()) {
                progress.pause("  " + progress.seconds() + " s");
            }
            progress.clear();
            if (process.exitValue() != 0) {
                output.prompt(new String(new LogFile(log).lastLines(FAILURE_LINES), UTF_8));
                throw failed("the build failed; full output: .holdfast/build.log");
            }
            output.say("Built in " + progress.seconds() + " s");
        }
    }

    private ProcessBuilder maven(String reason) {
        if (!Files.isRegularFile(sources.resolve("mvnw"))) {
            throw failed("target/holdfast.jar must be built (" + reason + "), but ./mvnw is missing");
        }
        var javaHome = new Variables(invocation.shell().environment()).javaHome();
        if (!Files.exists(javaHome.resolve(Shell.isWindows() ? "bin/javac.exe" : "bin/javac"))) {
            throw failed("Holdfast needs a JDK 25, but " + javaHome + " has no compiler: point JAVA_HOME at a JDK");
        }
        // The wrapper is not executable after unpacking a ZIP file.
        var command =
                new ArrayList<>(Shell.isWindows() ? List.of("cmd", "/c", ".\\mvnw.cmd") : List.of("sh", "./mvnw"));
        command.addAll(MAVEN_ARGUMENTS);
        var builder = invocation.shell().process(command).directory(sources.toFile());
        builder.environment().put("JAVA_HOME", javaHome.toString());
        return builder;
    }
}
