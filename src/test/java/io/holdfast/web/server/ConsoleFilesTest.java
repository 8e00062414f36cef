package io.holdfast.web.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.FindingCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.codec.digest.DigestUtils;
import org.junit.jupiter.api.Test;

/** Checks the static files of the web console. */
class ConsoleFilesTest {

    private static final Path HOME = Path.of("src/main/resources/console");
    private static final Path VENDOR = HOME.resolve("vendor");
    private static final int PAGE_BYTES_MAX = 200 * 1024;
    private static final int LINE_LENGTH_MAX = 120;

    /** Matches the files that a module imports or that index.html links to. */
    private static final Pattern REFERENCE = Pattern.compile("(?:from '|href=\"|src=\")([\\w./-]+\\.(?:m?js|css|svg))");

    /** Matches external URLs. SVG files are not checked, because their XML namespaces would match too. */
    private static final Pattern ADDRESS = Pattern.compile("(?:https?:)?//[a-z0-9.-]+\\.[a-z]{2,}");

    /** A browser loads the frame, and then the modules of the page that it shows. They are sent uncompressed. */
    @Test
    void firstVisitOfAnyPageTransfersLittle() throws IOException {
        for (var module : files()) {
            if (module.startsWith(HOME.resolve("pages"))) {
                var loaded = new HashSet<Path>();
                load(HOME.resolve("index.html"), loaded);
                load(module, loaded);

                assertThat(loaded).contains(VENDOR.resolve("preact.mjs"), HOME.resolve("console.css"));
                assertThat(loaded.stream()
                                .mapToLong(file -> file.toFile().length())
                                .sum())
                        .as("bytes of %s", module)
                        .isLessThanOrEqualTo(PAGE_BYTES_MAX);
            }
        }
    }

    private static void load(Path file, Set<Path> loaded) throws IOException {
        if (loaded.add(file)) {
            var references = REFERENCE.matcher(Files.readString(file));
            while (references.find()) {
                // Markup in a module is relative to the document.
                var from = references.group().startsWith("from") ? file.getParent() : HOME;
                load(from.resolve(references.group(1)).normalize(), loaded);
            }
        }
    }

    /** The formatter leaves templates and comments as they are. */
    @Test
    void noLineIsTooLong() throws IOException {
        for (var file : ownSources()) {
            assertThat(Files.readAllLines(file))
                    .as(file.toString())
                    .filteredOn(line -> line.length() > LINE_LENGTH_MAX)
                    .isEmpty();
        }
    }

    @Test
    void textIsNeverInsertedAsMarkup() throws IOException {
        for (var file : ownSources()) {
            assertThat(Files.readString(file))
                    .as(file.toString())
                    .doesNotContainIgnoringCase("innerHTML", "outerHTML", "insertAdjacentHTML");
        }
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
            assertThat(DigestUtils.sha256Hex(Files.readAllBytes(VENDOR.resolve(parts[1]))))
                    .as(parts[1])
                    .isEqualTo(parts[0]);
        }
        try (var vendored = Files.list(VENDOR)) {
            assertThat(vendored.filter(file -> !file.endsWith("checksums.txt"))).hasSameSizeAs(sums);
        }
    }

    @Test
    void consoleFilesReferenceNoExternalAddress() throws IOException {
        for (var file : ownSources()) {
            assertThat(Files.readString(file)).as(file.toString()).doesNotContainPattern(ADDRESS);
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

    private static List<Path> ownSources() throws IOException {
        return files().stream()
                .filter(file -> !file.startsWith(VENDOR) && !file.toString().endsWith(".svg"))
                .toList();
    }

    private static List<Path> files() throws IOException {
        try (var all = Files.walk(HOME)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }
}
