package io.holdfast.web.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.FindingCode;
import io.holdfast.web.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the static files of the web console. */
class ConsoleFilesTest {

    private static final Path HOME = Path.of("src/main/resources/console");
    private static final Path VENDOR = HOME.resolve("vendor");
    private static final int BYTES_MAX = 206 * 1024;

    /** Matches external URLs. SVG files are not checked, because their XML namespaces would match too. */
    private static final Pattern ADDRESS = Pattern.compile("(?:https?:)?//[a-z0-9.-]+\\.[a-z]{2,}");

    @Test
    void theConsoleStaysSmall() throws IOException {
        long bytes = 0;
        for (var file : files()) {
            if (!file.toString().endsWith(".txt")) {
                bytes += Files.size(file);
            }
        }

        assertThat(bytes).as("bytes that a browser loads").isBetween(1L, (long) BYTES_MAX);
    }

    @Test
    void everyFileIsServed() throws IOException {
        for (var file : files()) {
            var path = HOME.relativize(file).toString().replace('\\', '/');
            assertThat(ConsoleFiles.find(path)).as(path).isNotNull();
        }
    }

    @Test
    void vendoredLibrariesAreUnmodified() throws IOException {
        var sums = Files.readAllLines(VENDOR.resolve("checksums.txt"));

        for (var sum : sums) {
            var parts = sum.split(" +");
            assertThat(HexFormat.of().formatHex(Sha256.of(Files.readAllBytes(VENDOR.resolve(parts[1])))))
                    .as(parts[1])
                    .isEqualTo(parts[0]);
        }
        try (var vendored = Files.list(VENDOR)) {
            assertThat(vendored.filter(file -> !file.endsWith("checksums.txt"))).hasSameSizeAs(sums);
        }
    }

    @Test
    void consoleFilesReferenceNoExternalAddress() throws IOException {
        for (var file : files()) {
            if (!file.startsWith(VENDOR) && !file.toString().endsWith(".svg")) {
                assertThat(Files.readString(file)).as(file.toString()).doesNotContainPattern(ADDRESS);
            }
        }
    }

    /** A renamed code would otherwise lose its link unnoticed, because the console accepts unknown codes. */
    @Test
    void everyCodeWithALinkIsAFindingCode() throws IOException {
        var codes = Pattern.compile("codes: \\['(.+?)']")
                .matcher(Files.readString(HOME.resolve("pages/findings.js")))
                .results()
                .flatMap(list -> Stream.of(list.group(1).split("', '")))
                .toList();

        assertThat(codes)
                .hasSizeGreaterThan(10)
                .doesNotHaveDuplicates()
                .isSubsetOf(
                        Stream.of(FindingCode.values()).map(FindingCode::word).toList());
    }

    private static List<Path> files() throws IOException {
        try (var all = Files.walk(HOME)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }
}
