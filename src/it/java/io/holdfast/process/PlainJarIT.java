package io.holdfast.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.holdfast.fixture.Lane;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.web.Http;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code java -jar holdfast.jar} without the JVM options of the launcher and the image. */
@Tag(Lane.DELIVERY)
class PlainJarIT {

    private static final Path JAR =
            Path.of(System.getProperty("holdfast.jar", "target/holdfast.jar")).toAbsolutePath();
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Pattern WORD = Pattern.compile("[\\w.$]+");

    /** Files for other tools, and the versions of libraries, which the bill of materials has too. */
    private static final Pattern UNUSED = Pattern.compile(String.join(
            "|",
            "(.*/)?(module-info\\.class|MANIFEST\\.MF)",
            "ratis-version\\.properties",
            "META-INF/(maven|native-image)/.*",
            "META-INF/(DEPENDENCIES|INDEX\\.LIST|io\\.netty\\.versions\\.properties|web-fragment\\.xml)",
            "META-INF/(additional-)?spring-configuration-metadata\\.json",
            "META-INF/spring(\\.tooling|-devtools\\.properties|/aot\\.factories|/.*\\.test\\..*)"));

    @TempDir
    private Path work;

    private Process start(String... arguments) throws IOException {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Xlog:class+load:file=classes",
                "-jar",
                JAR.toString()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .directory(work.toFile())
                .redirectErrorStream(true)
                .redirectOutput(work.resolve("output").toFile())
                .start();
    }

    private String read(String file) {
        return contentOf(work.resolve(file).toFile());
    }

    @Test
    void versionStartsNoNode() throws Exception {
        var process = start("--version");
        try {
            assertThat(process.waitFor(TIMEOUT)).isTrue();
            assertThat(process.exitValue()).isZero();
            assertThat(read("output")).matches("holdfast \\d\\S+\\R");
            assertThat(work.resolve("data")).doesNotExist();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void theMainClassCanBeLoadedByJava17() throws IOException {
        try (var jar = FileSystems.newFileSystem(JAR)) {
            var main = ClassFile.of().parse(jar.getPath("io/holdfast/HoldfastApplication.class"));

            assertThat(main.majorVersion()).isEqualTo(ClassFile.JAVA_17_VERSION);
        }
    }

    /** Files of the same name must be equal, merged by a transformer in the pom, or unused. */
    @Test
    void noLibraryHidesAFileOfAnother() throws IOException {
        var hidden = new TreeSet<String>();
        try (var flat = new ZipFile(JAR.toFile());
                var layers = FileSystems.newFileSystem(JAR.resolveSibling("holdfast-layers.jar"));
                var libraries = Files.list(layers.getPath("BOOT-INF/lib"))) {
            var dependencies = libraries
                    .filter(library -> !library.toString().contains("jarmode"))
                    .toList();
            assertThat(dependencies).hasSizeGreaterThan(100);
            for (var library : dependencies) {
                try (var zip = new ZipFile(Files.copy(library, work.resolve("library.jar"), REPLACE_EXISTING)
                        .toFile())) {
                    for (var entry : Collections.list(zip.entries())) {
                        if (!entry.isDirectory()
                                && !UNUSED.matcher(entry.getName()).matches()
                                && !includes(flat, zip, entry)) {
                            hidden.add(entry.getName());
                        }
                    }
                }
            }
        }
        assertThat(hidden).isEmpty();
    }

    private static boolean includes(ZipFile flat, ZipFile library, ZipEntry entry) throws IOException {
        // The transformers ignore case.
        var name = entry.getName()
                .replace("META-INF/license.", "META-INF/LICENSE.")
                .replace("META-INF/notice.", "META-INF/NOTICE.");
        var merged = flat.getEntry(name);
        return merged != null
                && (merged.getCrc() == entry.getCrc() || words(flat, merged).containsAll(words(library, entry)));
    }

    /** The words outside of comments. Merging changes their order, and the separators of properties. */
    private static Set<String> words(ZipFile zip, ZipEntry entry) throws IOException {
        try (var content = zip.getInputStream(entry)) {
            var text = new String(content.readAllBytes(), ISO_8859_1).replaceAll("#.*", "");
            return WORD.matcher(text).results().map(MatchResult::group).collect(toSet());
        }
    }

    @Test
    void aNodeRunsFromTheJarItselfWithoutJvmWarningsOrTracing() throws Exception {
        int port = Ports.free();
        var process =
                start("--server.port=" + port, "--holdfast.node.peer-port=" + Ports.free(), "--holdfast.data-groups=1");
        try {
            Eventually.until(
                    TIMEOUT, "the URLs", () -> read("output"), text -> text.contains("console=") || !process.isAlive());
            var http = new Http(port);
            Eventually.until(
                    TIMEOUT,
                    "a session",
                    () -> http.post("/api/v1/sessions", "{}").status(),
                    status -> status == 201);

            assertThat(read("output"))
                    .contains(
                            "starting version=",
                            "authentication=off tls=off",
                            "console=http://127.0.0.1:" + port + "/console/")
                    .doesNotContain("WARNING:", "version=unknown");
            assertThat(read("classes").lines().filter(line -> line.contains(" org.apache.ratis.server.RaftServer ")))
                    .singleElement()
                    .asString()
                    .endsWith("source: file:" + JAR.toRealPath());
            assertThat(http.get("/console/").status()).isEqualTo(200);
            assertThat(read("classes")
                            .lines()
                            .filter(line ->
                                    line.contains(" io.opentelemetry.") || line.contains(" io.micrometer.tracing.")))
                    .isEmpty();
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(work.resolve("data/n1"))))
                    .endsWith("---");
        } finally {
            process.destroyForcibly().waitFor();
        }
    }
}
