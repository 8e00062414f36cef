package io.holdfast.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.core.env.PropertyResolver;
import org.springframework.util.Assert;

/** Runs the server's {@code disposable} command until this JVM ends. */
final class NodeProcess {

    private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    /** The content of the artifact {@code holdfast-test-server}. */
    private static final String BUNDLED_JAR = "/META-INF/holdfast/holdfast.jar";

    private static final String JAR_COPY = "holdfast.jar";

    /** @param jar empty for the bundled jar */
    private record Launch(Path javaHome, String jar) {}

    private static final Map<Launch, String> URLS = new HashMap<>();

    private final Process process;
    private final Path log;

    private NodeProcess(Launch launch, Path directory) throws IOException {
        var java = launch.javaHome().resolve("bin/java").toString();
        var jar = launch.jar().isEmpty() ? copyBundledJar(directory) : Path.of(launch.jar());
        Assert.state(
                Files.isRegularFile(jar),
                () -> "there is no file " + jar + "; correct or remove holdfast.test.jar or HOLDFAST_JAR");
        log = deleteOnExit(directory.resolve("node.log"));
        process = new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-jar", jar.toString(), "disposable")
                .redirectError(log.toFile())
                .start();
    }

    /** Returns the URL of the node, which the first call for each JDK and jar starts. */
    static synchronized String sharedUrl(PropertyResolver environment) {
        var jar = environment.getProperty("holdfast.test.jar", environment.getProperty("HOLDFAST_JAR", ""));
        var home =
                environment.getProperty("holdfast.test.java-home", environment.getProperty("HOLDFAST_JAVA_HOME", ""));
        var javaHome = Path.of(home.isEmpty() ? System.getProperty("java.home") : home);
        Assert.state(
                Files.isDirectory(javaHome.resolve("bin")),
                () -> "there is no JDK in " + home
                        + "; correct or remove holdfast.test.java-home or HOLDFAST_JAVA_HOME");
        return URLS.computeIfAbsent(new Launch(javaHome, jar), NodeProcess::start);
    }

    private static String start(Launch launch) {
        try {
            var directory = deleteOnExit(Files.createTempDirectory("holdfast-test-"));
            var node = new NodeProcess(launch, directory);
            // Runs after the contexts have released their locks, and before the files are deleted.
            SpringApplication.getShutdownHandlers().add(node::stop);
            LOG.info("Starting a Holdfast node, which logs to {}", node.log);
            var url = node.awaitUrl();
            // The node has a copy of its own, and a killed JVM would leave this one behind.
            if (launch.jar().isEmpty() && !directory.resolve(JAR_COPY).toFile().delete()) {
                LOG.debug("The copy of the server's jar is in use, and is deleted when this JVM ends");
            }
            LOG.info("The Holdfast node is ready; its console is at {}/console/", url);
            return url;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start the Holdfast node", e);
        }
    }

    private static Path copyBundledJar(Path directory) throws IOException {
        try (var bundled = NodeProcess.class.getResourceAsStream(BUNDLED_JAR)) {
            if (bundled == null) {
                throw new IllegalStateException("io.holdfast:holdfast-test-server is not on the class path, or was"
                        + " built without the server; run \"./mvnw package -Pquick\" in Holdfast's checkout and install"
                        + " the clients again, or set HOLDFAST_JAR to the server's jar");
            }
            var jar = deleteOnExit(directory.resolve(JAR_COPY));
            Files.copy(bundled, jar);
            return jar;
        }
    }

    private static Path deleteOnExit(Path path) {
        path.toFile().deleteOnExit();
        return path;
    }

    private String awaitUrl() throws IOException {
        // An agent in JAVA_TOOL_OPTIONS may print lines of its own.
        var url = new FutureTask<>(() -> process.inputReader(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith("http://127.0.0.1:"))
                .findFirst()
                .orElseThrow());
        new Thread(url, "holdfast-node-output").start();
        try {
            return url.get(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw abort("ended before it was ready");
        } catch (TimeoutException e) {
            throw abort("was not ready within " + START_TIMEOUT.toMinutes() + " minutes");
        } catch (InterruptedException e) {
            var failure = abort("was stopped because the test was interrupted");
            Thread.currentThread().interrupt();
            throw failure;
        }
    }

    private IllegalStateException abort(String reason) throws IOException {
        stop();
        return new IllegalStateException("the Holdfast node " + reason + "; its log:\n"
                + new String(Files.readAllBytes(log), StandardCharsets.UTF_8));
    }

    private void stop() {
        process.destroy();
        process.onExit()
                .completeOnTimeout(process, STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
        process.destroyForcibly();
    }
}
