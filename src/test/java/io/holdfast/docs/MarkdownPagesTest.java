package io.holdfast.docs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Concurrent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

@Concurrent
class MarkdownPagesTest {

    private static final int WORDS_MAX = 3_000;
    private static final String PLACEHOLDER = "/NAME.md";
    private static final Pattern WORD = Pattern.compile("\\S+");
    private static final Pattern TABLE = Pattern.compile("(?m)(?:^ *\\|.*\\n?)++");
    private static final Pattern CELL_BORDER = Pattern.compile("(?<!\\\\)\\|");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)");
    private static final Pattern RELATIVE_LINK = Pattern.compile("]\\((?!\\w+:)([^)#\\s]*)#?([^)\\s]*)\\)");
    private static final Pattern DOCS_PATH = Pattern.compile("(?<!\\w[/-])\\b(docs/[\\w/-]+\\.\\w+)#?([\\w-]*)");
    private static final Pattern JAVA_NAME = Pattern.compile("`@?([A-Z]\\w*[a-z]\\w*(?:[.#]\\w+)*)(?:\\([^`]*\\))?`");

    /** Headers, files and a field of Porcupine that look like Java names. */
    private static final Set<String> NOT_JAVA =
            Set.of("Authorization", "Forwarded", "Prefer", "Chart.yaml", "Dockerfile", "Return");

    private static List<Path> files;
    private static List<Path> pages;
    private static JavaNames javaNames;

    @BeforeAll
    static void findFiles() throws IOException {
        files = ProjectFiles.under(
                "README.md",
                "CHANGELOG.md",
                "CONTRIBUTING.md",
                "SECURITY.md",
                "Dockerfile",
                "pom.xml",
                "holdfast",
                ".ci",
                "bench",
                "clients",
                "docker",
                "docs",
                "http-tests",
                "k8s",
                "src",
                "tools");
        pages = files.stream().filter(file -> file.toString().endsWith(".md")).toList();
        assertThat(pages).contains(Path.of("docs/start/tutorial.md"));
        javaNames = new JavaNames(files);
    }

    @Test
    void relativeLinksAndAnchorsResolve() throws IOException {
        var broken = new ArrayList<String>();
        for (var page : pages) {
            var link = RELATIVE_LINK.matcher(withoutCodeBlocks(page));
            while (link.find()) {
                var target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
                if (!resolves(target, link.group(2))) {
                    broken.add(page + ": " + link.group());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void documentationPathsInSourcesAndReleasesResolve() throws IOException {
        assertThat(files).contains(Path.of("src/test/resources/documentation/released-links.txt"));
        var broken = new ArrayList<String>();
        for (var file : files) {
            // This charset can decode binary files too.
            var path = DOCS_PATH.matcher(Files.readString(file, ISO_8859_1));
            while (path.find()) {
                if (!path.group().endsWith(PLACEHOLDER) && !resolves(Path.of(path.group(1)), path.group(2))) {
                    broken.add(file + ": " + path.group());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void eachTableRowHasAsManyCellsAsItsHeader() throws IOException {
        var uneven = new ArrayList<String>();
        for (var page : pages) {
            var table = TABLE.matcher(withoutCodeBlocks(page));
            while (table.find()) {
                var rows = table.group().lines().toList();
                rows.stream()
                        .filter(row -> borders(row) != borders(rows.getFirst()))
                        .forEach(row -> uneven.add(page + ": " + row));
            }
        }
        assertThat(uneven).isEmpty();
    }

    private static long borders(String row) {
        return CELL_BORDER.matcher(row).results().count();
    }

    @Test
    void noPageOfTheInternalsExceedsTheWordLimit() throws IOException {
        var tooLong = new ArrayList<String>();
        for (var page : pages) {
            long words = WORD.matcher(Files.readString(page)).results().count();
            if (page.startsWith("docs/internals") && words > WORDS_MAX) {
                tooLong.add(page + ": " + words + " words");
            }
        }
        assertThat(tooLong).isEmpty();
    }

    @Test
    void javaNamesInInternalsExist() throws IOException {
        var unknown = new ArrayList<String>();
        for (var page : pages) {
            if (page.startsWith("docs/internals")) {
                unknownJavaNames(withoutCodeBlocks(page)).forEach(name -> unknown.add(page + ": " + name));
            }
        }
        assertThat(unknown).isEmpty();
    }

    @Test
    void missingTypesAndMembersAreReported() {
        var text = "`LockTable.grant`, `LockTable.donate()`, `Shown`, `RaftServer#start`, `RaftServer#fly`, `Thread`";

        assertThat(unknownJavaNames(text)).containsExactly("LockTable.donate", "Shown", "RaftServer#fly");
    }

    private static List<String> unknownJavaNames(String text) {
        return JAVA_NAME
                .matcher(text)
                .results()
                .map(name -> name.group(1))
                .filter(name -> !NOT_JAVA.contains(name) && !javaNames.contains(name))
                .toList();
    }

    private static boolean resolves(Path target, String anchor) throws IOException {
        return Files.exists(target) && (anchor.isEmpty() || anchors(target).contains(anchor));
    }

    /** Derives anchors from headings as GitHub does. */
    private static List<String> anchors(Path page) throws IOException {
        return HEADING.matcher(withoutCodeBlocks(page))
                .results()
                .map(heading -> heading.group(1)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("(?U)[^\\w -]", "")
                        .replace(' ', '-'))
                .toList();
    }

    private static String withoutCodeBlocks(Path page) throws IOException {
        return Files.readString(page).replaceAll("(?ms)^ *```.*?^ *```", "");
    }
}
