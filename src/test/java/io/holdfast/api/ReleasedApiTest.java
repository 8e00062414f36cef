package io.holdfast.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Checks that the APIs differ from the latest release only by the listed {@link Breaks}. */
class ReleasedApiTest {

    private static final Pattern JAPICMP = Pattern.compile("(?s)japicmp-maven-plugin</artifactId>.*?</plugin>");
    private static final Pattern EXCLUSION = Pattern.compile("<exclude>([^<]*)</exclude>");

    @Test
    void everyBreakHasAnUpgradeStep() throws IOException {
        assertThat(Breaks.read().withoutStepIn(Files.readString(Path.of("CHANGELOG.md"))))
                .as("entries of %s whose step is not under \"Before you upgrade\" in CHANGELOG.md", Breaks.FILE)
                .isEmpty();
    }

    @Test
    void elementsThatTheDocumentHasLostAreListed() throws IOException {
        var today = ApiContract.of(JsonMapper.shared().readTree(Path.of("docs", "openapi.json")));
        try (var document = ReleasedVersion.document()) {
            var released = ApiContract.of(JsonMapper.shared().readTree(document));
            var lost = released.stream().filter(line -> !today.contains(line)).toList();

            assertThat(released).hasSizeGreaterThan(2_000);
            assertThat(Breaks.read().mismatches("openapi: ", lost)).isEmpty();
        }
    }

    /** The build of the Java clients fails for any break that is not excluded. */
    @Test
    void exclusionsOfJapicmpAreListed() throws IOException {
        var exclusions = new ArrayList<String>();
        try (var poms = Files.find(Path.of("clients", "java"), 3, (file, _) -> file.endsWith("pom.xml"))) {
            for (var pom : poms.toList()) {
                exclusions.addAll(exclusions(Files.readString(pom)));
            }
        }

        assertThat(Breaks.read().mismatches("java: ", exclusions)).isEmpty();
    }

    @Test
    void exclusionsOfOtherPluginsAreIgnored() {
        var pom = """
                <plugin>
                  <artifactId>japicmp-maven-plugin</artifactId>
                  <excludes><exclude>a.Gone</exclude><exclude> a.Lock#take(int) </exclude></excludes>
                </plugin>
                <plugin>
                  <artifactId>maven-surefire-plugin</artifactId>
                  <excludes><exclude>SlowTest</exclude></excludes>
                </plugin>""";

        assertThat(exclusions(pom)).containsExactly("a.Gone", "a.Lock#take(int)");
    }

    private static List<String> exclusions(String pom) {
        return JAPICMP.matcher(pom)
                .results()
                .flatMap(plugin -> EXCLUSION.matcher(plugin.group()).results())
                .map(exclusion -> exclusion.group(1).strip())
                .toList();
    }

    /** {@code ReleasedRequestsIT} compares the entries of each request with its response, and so misses any others. */
    @Test
    void listedRequestsWereReleased() throws IOException {
        var unknown = Breaks.read().listed("request: ");
        for (var path : ReleasedVersion.list(ReleasedVersion.requests(), "*.http")) {
            var file = HttpFile.read(path);
            file.examples().forEach(example -> unknown.removeIf(line -> line.startsWith(file.breakPrefix(example))));
        }

        assertThat(unknown)
                .as("entries of %s that name no released request", Breaks.FILE)
                .isEmpty();
    }
}
