package io.holdfast.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.holdfast.fixture.ConcurrentChecks;
import io.holdfast.fixture.Tool;
import io.holdfast.testing.Eventually;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.DynamicTest;

/**
 * Lints, compiles and runs the programs of the task guides unchanged, and compares their output with the pages. The
 * programs of one guide use the same names on the cluster, so they run one after another.
 */
final class GuidePrograms {

    private static final List<String> FINITE =
            List.of("locking", "fair-tenants", "publish-subscribe", "watched-configuration", "job-results");
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int JVM_STATUS_AFTER_SIGTERM = 143;
    private static final String PYTHON = absolute("target/tools/python/bin/python");
    private static final String JAVA = System.getProperty("java.home") + "/bin/java";

    private static final String CLIENT = absolute(Adapter.CLIENT_CLASSES);
    private static final String SPRING_PROGRAM = "Caching.java";

    private final ConformanceCluster cluster;
    private final Path directory;

    GuidePrograms(ConformanceCluster cluster) throws IOException {
        this.cluster = cluster;
        directory = Files.createDirectory(cluster.directory().resolve("guides"));
    }

    List<DynamicTest> run() throws IOException {
        var finite = new ArrayList<Guide>();
        for (var name : FINITE) {
            finite.add(extract(name));
        }
        var worker = extract("worker");
        var scheduledJob = extract("scheduled-job");
        var caching = Guide.read("caching");
        caching.extractTo(directory);
        var jobs = Guide.read("from-bullmq-celery");
        jobs.extractTo(directory);
        finite.add(jobs);
        Guide.read("testing").extractTo(directory);
        new Tool("env").run("clients/conformance/check-guides", directory.toString());
        compileJava();

        var checks = new ConcurrentChecks();
        checks.add("guide nestjs and the Keyv store", this::testKeyvStore);
        for (var guide : finite) {
            checks.add("guide " + guide.name(), () -> runToTheEnd(guide));
        }
        checks.add("guide worker", () -> runWorkers(worker));
        checks.add("guide scheduled-job", () -> runScheduledJobs(scheduledJob));
        checks.add("guide caching", () -> runWithAndWithoutTheCluster(caching));
        checks.add("guide testing", this::runTests);
        return checks.tests();
    }

    private Guide extract(String name) throws IOException {
        var guide = Guide.read(name);
        assertThat(guide.files()).map(GuidePrograms::extension).as(name).containsExactly("java", "py", "ts");
        guide.extractTo(directory);
        return guide;
    }

    private void compileJava() throws IOException {
        var arguments = new ArrayList<>(List.of("-proc:none", "-Xlint:all,-classfile", "-Werror"));
        arguments.addAll(List.of("-cp", Adapter.springClassPath(), "-d", directory.toString()));
        try (var sources = Files.newDirectoryStream(directory, "*.java")) {
            sources.forEach(source -> arguments.add(source.toString()));
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .as("the status of javac")
                .isZero();
    }

    private void runToTheEnd(Guide guide) throws Exception {
        for (var file : guide.files()) {
            assertThat(stableLines(execute(file))).as(file).isEqualTo(stableLines(guide.output()));
        }
    }

    private void testKeyvStore() throws Exception {
        var url = "HOLDFAST_URL=" + cluster.environment().get("HOLDFAST_URL");
        var key = "HOLDFAST_KEY=" + cluster.key("writer");
        new Tool("env").run(url, key, "clients/typescript/test/keyv/run");
    }

    private void runWithAndWithoutTheCluster(Guide guide) throws Exception {
        try (var refusing = new Socket()) {
            refusing.bind(new InetSocketAddress("127.0.0.1", 0));
            var outage = Map.of("HOLDFAST_URL", "http://127.0.0.1:" + refusing.getLocalPort());
            for (var file : List.of(SPRING_PROGRAM, "caching.py", "caching.ts")) {
                assertThat(List.of(execute(file), execute(file, outage, (_, _) -> {})))
                        .as(file)
                        .isEqualTo(guide.outputs());
            }
        }
    }

    private void runWorkers(Guide guide) throws Exception {
        for (var file : guide.files()) {
            runUntilShownOutput(guide, file);
            var purge = cluster.require("POST", "queues/welcome-mails/purge", Map.of("states", List.of("dead")));
            assertThat(purge.required("purged").asInt())
                    .as("dead letters of %s", file)
                    .isOne();
        }
    }

    private void runScheduledJobs(Guide guide) throws Exception {
        for (var file : guide.files()) {
            runUntilShownOutput(guide, file);
            cluster.require("DELETE", "queues/report-jobs/schedules/sales", Map.of());
            cluster.require("POST", "queues/report-jobs/purge", Map.of());
        }
    }

    /**
     * Runs the tests with a script in the place of Java, which reports the running cluster instead of starting a node.
     * {@code FreshProjectTest} runs the guide's Java tests.
     */
    private void runTests() throws Exception {
        var java = Files.createDirectory(directory.resolve("bin")).resolve("java");
        var script = Files.writeString(directory.resolve("java.sh"), "#!/bin/sh\necho $HOLDFAST_URL\nexec sleep 300\n");
        new Tool("install").run(script.toString(), java.toString());
        assertThat(execute("test_orders.py")).contains("2 passed");
        assertThat(execute("orders.test.ts")).contains("# pass 2");
    }

    private void runUntilShownOutput(Guide guide, String file) throws Exception {
        var shown = stableLines(guide.output());
        var printed = execute(file, cluster.environment(), (process, output) -> {
            Eventually.until(
                    TIMEOUT,
                    "the output of " + file,
                    () -> contentOf(output),
                    text -> !process.isAlive()
                            || (text.endsWith("\n") && text.lines().count() >= shown.size()));
            process.destroy();
        });
        assertThat(stableLines(printed)).as(file).startsWith(shown.toArray(String[]::new));
    }

    private String execute(String file) throws Exception {
        return execute(file, cluster.environment(), (_, _) -> {});
    }

    /** Runs a program, asserts that it ends normally, and returns its standard output. */
    private String execute(String file, Map<String, String> environment, BiConsumer<Process, File> whileRunning)
            throws Exception {
        var output = directory.resolve(file + ".out").toFile();
        var errors = directory.resolve(file + ".err").toFile();
        var builder = new ProcessBuilder(command(file)).directory(directory.toFile());
        builder.environment().putAll(environment);
        builder.environment().put("PYTHONPATH", absolute("clients/python/src"));
        builder.environment().put("HOLDFAST_JAR", absolute("target/holdfast.jar"));
        builder.environment().put("HOLDFAST_JAVA_HOME", directory.toString());
        var process = builder.redirectOutput(output).redirectError(errors).start();
        try {
            whileRunning.accept(process, output);
            boolean ended = process.waitFor(TIMEOUT);
            var report = String.join("\n", file, contentOf(output), contentOf(errors));
            assertThat(ended).as("the end of %s", report).isTrue();
            assertThat(process.exitValue())
                    .as("the status of %s", report)
                    .isIn(file.endsWith(".java") ? List.of(0, JVM_STATUS_AFTER_SIGTERM) : List.of(0));
            return contentOf(output);
        } finally {
            process.destroyForcibly();
        }
    }

    private static List<String> command(String file) {
        var name = file.substring(0, file.lastIndexOf('.'));
        return switch (extension(file)) {
            case "java" ->
                file.equals(SPRING_PROGRAM) ? java(Adapter.springClassPath(), "shop." + name) : java(CLIENT, name);
            case "ts" -> List.of("node", "--test-reporter=tap", file);
            default ->
                name.startsWith("test_")
                        ? List.of(PYTHON, "-m", "pytest", "-p", "holdfast_client.pytest_plugin", file)
                        : List.of(PYTHON, "-u", file);
        };
    }

    private static List<String> java(String libraries, String main) {
        var path = "." + File.pathSeparator + libraries;
        return List.of(JAVA, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xlog:disable", "-cp", path, main);
    }

    /** Masks the tokens and times, which differ between runs. */
    private static List<String> stableLines(String output) {
        return output.replaceAll("token \\d+", "token N")
                .replaceAll("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\dZ", "TIME")
                .lines()
                .toList();
    }

    private static String extension(String file) {
        return file.substring(file.lastIndexOf('.') + 1);
    }

    private static String absolute(String path) {
        return Path.of(path).toAbsolutePath().toString();
    }
}
