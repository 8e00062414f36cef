package io.holdfast.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.docs.ProjectFiles;
import io.holdfast.testing.Concurrent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.mock.env.MockEnvironment;

@Concurrent
class PropertyCheckTest {

    private static final KnownProperties KNOWN = KnownProperties.load();

    private static MockEnvironment environment(PropertySource<?> source) {
        var environment = new MockEnvironment();
        environment.setProperty("holdfast.security.authentication", "off");
        environment.getPropertySources().addFirst(source);
        return environment;
    }

    private static PropertyCheck.Findings ofFile(String name) {
        return check(new MapPropertySource("file", Map.of(name, "1")));
    }

    private static PropertyCheck.Findings ofVariable(String name) {
        return check(new SystemEnvironmentPropertySource("systemEnvironment", Map.of(name, "1")));
    }

    private static PropertyCheck.Findings ofYaml(String text) throws IOException {
        return check(new YamlPropertySourceLoader()
                .load("file", new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8)))
                .getFirst());
    }

    private static PropertyCheck.Findings check(PropertySource<?> source) {
        return new PropertyCheck(KNOWN).check(environment(source));
    }

    @Test
    void everyPropertyIsAcceptedInAllItsFormsAndRefusedWithATypo() {
        var none = new PropertyCheck.Findings(List.of(), List.of());
        assertThat(KNOWN.names()).hasSizeGreaterThan(50).allSatisfy(name -> {
            var variable = name.toUpperCase(Locale.ROOT).replace('.', '_');
            assertThat(List.of(
                            ofFile(name),
                            ofFile(name.replace('-', '_')),
                            ofVariable(variable.replace('-', '_')),
                            ofVariable(variable.replace("-", ""))))
                    .containsOnly(none);
            assertThat(ofFile(name + "x").errors()).singleElement().asString().endsWith("did you mean " + name + "?");
            assertThat(ofVariable(variable.replace('-', '_') + "X").errors()).hasSize(1);
        });
    }

    @Test
    void entriesOfAMapAreAccepted() {
        assertThat(List.of(
                        ofFile("holdfast.security.issuers.sso.mappings[0].role"),
                        ofVariable("HOLDFAST_SECURITY_ISSUERS_SSO_JWK_SET_URI")))
                .containsOnly(new PropertyCheck.Findings(List.of(), List.of()));
    }

    @ParameterizedTest
    @CsvSource({
        "holdfast.secruity.mode, docs/reference/configuration.md",
        "holdfsat.cluster.members, holdfast.cluster.members?",
        "holdfast.members, holdfast.cluster.members?",
        "holdfast.cluster-members, holdfast.cluster.members?",
        "holdfast.node.id[0], holdfast.node.id?"
    })
    void anUnknownPropertyIsReportedWithASuggestion(String name, String remedy) {
        assertThat(ofFile(name).errors()).singleElement().asString().contains(name, remedy);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HOLDFAST_URL",
                "HOLDFAST_JAVA_OPTS",
                "HOLDFAST_NODE_HOST",
                "HOLDFAST_PORT_8080_TCP_ADDR",
                "HOLDFAST_PEERS_SERVICE_HOST",
                "HOLDFAST_CLUSTER_MEMBERS_0_",
                "PATH"
            })
    void variablesOfOtherProgramsAreAccepted(String name) {
        assertThat(ofVariable(name)).isEqualTo(new PropertyCheck.Findings(List.of(), List.of()));
    }

    @Test
    void anUnknownVariableThatResemblesNoSettingIsAWarning() {
        assertThat(ofVariable("HOLDFAST_COLOUR").errors()).isEmpty();
        assertThat(ofVariable("HOLDFAST_COLOUR").warnings()).hasSize(1);
    }

    @Test
    void anUnquotedValueThatYamlWouldAlterIsRejected() throws IOException {
        assertThat(ofYaml("holdfast:\n  node:\n    id: 010\n").errors())
                .singleElement()
                .asString()
                .contains("holdfast.node.id", "quotes");
        assertThat(ofYaml("holdfast:\n  node:\n    id: 10 # ten\n  cluster:\n    members: [a, b]\n  security:\n")
                        .errors())
                .isEmpty();
    }

    @Test
    void misspelledPropertyAlsoStopsANodeWithData(@TempDir Path data) throws IOException {
        Files.createFile(data.resolve("identity.json"));
        try (var context = new GenericApplicationContext()) {
            context.setEnvironment(environment(new MapPropertySource(
                    "file",
                    Map.of("holdfast.node.data-dir", data.toString(), "holdfast.security.authentcation", "required"))));

            assertThatThrownBy(() -> new PropertyCheckInitializer().initialize(context))
                    .hasMessageEndingWith("did you mean holdfast.security.authentication?");
        }
    }

    /** Also covers properties that are read directly rather than bound to a properties class. */
    @Test
    void everyPropertyMentionedInTheProjectExists() throws IOException {
        var named = Pattern.compile("(?:\\$\\{|--|Property\\(\")(holdfast\\.[a-z.-]+[a-z])");
        var files = ProjectFiles.under("src/main/java", "docs", "docker", "k8s", "tools/packages");

        assertThat(files.stream()
                        .flatMap(file -> named.matcher(text(file)).results())
                        .map(found -> found.group(1)))
                .isNotEmpty()
                .isSubsetOf(KNOWN.names());
    }

    /** Servers inside a test's JVM see its system properties. */
    @Test
    void noOptionOfTheTestsIsMistakenForASetting() throws IOException {
        var option = Pattern.compile("-D(holdfast\\.[a-z.-]+)=");
        var names = ProjectFiles.under("tools/prove", ".ci", "docs/internals").stream()
                .flatMap(file -> option.matcher(text(file)).results())
                .map(match -> match.group(1))
                .distinct();

        assertThat(names).isNotEmpty().allSatisfy(name -> {
            var findings = check(new MapPropertySource("systemProperties", Map.of(name, "1")));
            assertThat(findings.errors()).isEmpty();
        });
    }

    private static String text(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
