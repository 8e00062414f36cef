package io.holdfast.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.fixture.Lane;
import io.holdfast.fixture.SharedCluster;
import io.holdfast.fixture.Tool;
import io.holdfast.testing.ProveOnly;
import io.holdfast.web.Http;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.springframework.util.FileSystemUtils;

/**
 * Generates clients from the OpenAPI document, compiles them, and runs them against a follower. Skipped unless Maven
 * has fetched the generator and, for TypeScript, npm is installed; with {@code -Dholdfast.clients=required}, fails
 * instead.
 */
@DisabledOnOs(OS.WINDOWS)
@Order(SharedCluster.LAST)
@Tag(Lane.INTERFACES)
class GeneratedClientsIT {

    private static final Path GENERATOR = Path.of("target/tools/openapi-generator-cli.jar");
    private static final Path VALIDATOR = Path.of("target/tools/validator.v2");
    private static final Path SOURCES = Path.of("src/test/resources/clients");
    private static final Path HOME = Path.of("target/clients");
    private static final int SECONDS_MAX = 300;

    /** Omits the generated tests and documentation. */
    private static final String PARTS =
            "apis,models,supportingFiles,apiTests=false,modelTests=false,apiDocs=false,modelDocs=false";

    /** The dependencies of a generated Java client, identified by one class each. */
    private static final List<String> LIBRARIES = List.of(
            "com.fasterxml.jackson.annotation.JsonProperty",
            "com.fasterxml.jackson.core.JsonFactory",
            "com.fasterxml.jackson.databind.ObjectMapper",
            "com.fasterxml.jackson.datatype.jsr310.JavaTimeModule",
            "jakarta.annotation.Nonnull");

    @BeforeAll
    static void requireGenerator() {
        assumeTrue(
                isRequired() || Files.exists(GENERATOR),
                "there is no " + GENERATOR + "; ./mvnw -Pprocesses dependency:copy@client-generator fetches it");
    }

    private static boolean isRequired() {
        return "required".equals(System.getProperty("holdfast.clients"));
    }

    @Test
    @ProveOnly
    void generatedJavaClientWorksAgainstAFollower() throws Exception {
        var home = emptied("java");
        generate(
                home,
                "java",
                "--library=native",
                // A generated method named wait would clash with Object.wait.
                "--parameter-name-mappings=wait=waitTime",
                "--additional-properties=useSingleRequestParameter=true,useJakartaEe=true,openApiNullable=false,"
                        + "invokerPackage=client,apiPackage=client.api,modelPackage=client.model");
        var libraries = libraries();
        var compile = new ArrayList<>(List.of(
                tool("javac"),
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                "-nowarn",
                "-proc:none",
                "-d",
                "classes"));
        compile.addAll(List.of(
                "-cp",
                libraries,
                SOURCES.resolve("JavaWork.java").toAbsolutePath().toString()));
        try (var files = Files.walk(home.resolve("generated/src/main/java"))) {
            files.filter(file -> file.toString().endsWith(".java"))
                    .map(file -> home.relativize(file).toString())
                    .forEach(compile::add);
        }
        run(home, compile);

        var said = run(
                home, List.of(tool("java"), "-cp", "classes" + File.pathSeparator + libraries, "JavaWork", follower()));

        assertThat(said).endsWith("done\n");
    }

    @Test
    @ProveOnly
    void generatedTypeScriptClientsWorkAgainstAFollower() throws Exception {
        assumeTrue(isRequired() || new Tool("npm").isInstalled(), "no npm is installed");
        var home = Files.createDirectories(HOME.resolve("typescript")).toAbsolutePath();
        try (var files = Files.list(SOURCES)) {
            for (var file : files.toList()) {
                Files.copy(file, home.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        FileSystemUtils.deleteRecursively(home.resolve("generated"));
        generate(home, "typescript-fetch");
        run(home, List.of("npm", "install", "--no-package-lock", "--no-audit", "--no-fund", "--prefer-offline"));
        run(home, List.of("npx", "openapi-typescript", document(), "--output", "schema.d.ts"));
        run(home, List.of("npx", "tsc"));

        for (var client : List.of("generator", "openapi-fetch")) {
            assertThat(run(home, List.of("node", "compiled/" + client + ".js", follower())))
                    .endsWith("done\n");
        }
    }

    /** Runs the command of the manual. */
    @Test
    @ProveOnly
    void goClientOfTheLatestReleaseWorksAgainstAFollower() throws Exception {
        new Tool("go").isNeeded();
        assumeTrue(
                "required".equals(System.getProperty("holdfast.validator")) || Files.exists(VALIDATOR),
                "there is no " + VALIDATOR + "; .ci/run tools fetches it");
        var home = emptied("go");
        try (var document = ReleasedVersion.document()) {
            Files.copy(document, home.resolve("openapi.json"));
        }
        Files.copy(GENERATOR, home.resolve(GENERATOR.getFileName()));
        var manual = Files.readString(Path.of("docs/reference/http.md"));
        int start = manual.indexOf("-jar openapi-generator-cli.jar");
        var arguments = manual.substring(start, manual.indexOf("```", start));
        run(home, List.of("sh", "-c", "\"$0\" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC " + arguments, tool("java")));

        FileSystemUtils.copyRecursively(Path.of("src/test/resources/go-client"), home);
        FileSystemUtils.copyRecursively(VALIDATOR, home.resolve("validator"));
        Files.writeString(home.resolve("validator/go.mod"), "module gopkg.in/validator.v2");

        run(home, List.of("go", "vet", "."));
        assertThat(run(home, List.of("go", "run", ".", follower()))).endsWith("HELD 1\n");
        new Http(SharedCluster.launcher().httpPort(1))
                .delete("/api/v1/queues/generated%2Fgo", "Holdfast-Routing", "forward");
    }

    private static Path emptied(String name) throws IOException {
        var home = HOME.resolve(name);
        FileSystemUtils.deleteRecursively(home);
        return Files.createDirectories(home).toAbsolutePath();
    }

    private static void generate(Path home, String language, String... options) throws Exception {
        var command = new ArrayList<>(List.of(tool("java"), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-jar"));
        command.addAll(List.of(GENERATOR.toAbsolutePath().toString(), "generate", "-g", language, "-i", document()));
        command.addAll(List.of("-o", "generated", "--global-property", PARTS));
        command.addAll(List.of(options));
        run(home, command);
    }

    private static String document() {
        return Path.of("docs/openapi.json").toAbsolutePath().toString();
    }

    private static String tool(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    private static String libraries() {
        return LIBRARIES.stream().map(GeneratedClientsIT::library).collect(Collectors.joining(File.pathSeparator));
    }

    private static String library(String type) {
        try {
            var place =
                    Class.forName(type).getProtectionDomain().getCodeSource().getLocation();
            return Path.of(place.toURI()).toString();
        } catch (ClassNotFoundException | URISyntaxException e) {
            throw new AssertionError(e);
        }
    }

    /** Runs a command, asserts that it succeeds, and returns its output. */
    private static String run(Path home, List<String> command) throws Exception {
        var output = Files.createTempFile(home, "output", ".txt");
        var process = new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        boolean ended = process.waitFor(SECONDS_MAX, TimeUnit.SECONDS);
        Stream.concat(process.descendants(), Stream.of(process.toHandle())).forEach(ProcessHandle::destroy);
        var printed = Files.readString(output, UTF_8);
        Files.delete(output);
        assertThat(ended).as("%s ends: %s", command.getFirst(), printed).isTrue();
        assertThat(process.exitValue())
                .as("%s: %s", command.getFirst(), printed)
                .isZero();
        return printed;
    }

    /** A follower of the cluster. */
    private static String follower() {
        return "http://127.0.0.1:" + SharedCluster.launcher().httpPort(SharedCluster.follower());
    }
}
