package io.holdfast.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Corrections.Correction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Checks that the API still offers everything in the OpenAPI document of a released version. */
class ReleasedApiTest {

    private static final String FILE = "openapi.json";
    private static final String ANY = FILE + ": any operation";

    @ParameterizedTest
    @FieldSource("io.holdfast.api.ReleasedVersion#COMMITS")
    void noReleasedApiElementWasRemoved(String commit) throws IOException {
        var released = ApiContract.of(releasedDocument(commit));
        var today = ApiContract.of(JsonMapper.shared().readTree(Files.readString(Path.of("docs", FILE))));
        var missing = new TreeSet<>(released);
        missing.removeAll(today);
        for (var correction : Corrections.read().under(FILE)) {
            missing.removeIf(line -> isOf(correction, line, correction.before()) && hasNow(correction, line, today));
        }

        assertThat(released).hasSizeGreaterThan(2_000);
        assertThat(missing).as("a program may use this").isEmpty();
    }

    /** Programs with generated TypeScript types refer to components by name. */
    @Test
    void releasedComponentsKeepTheirNames() throws IOException {
        var today = JsonMapper.shared()
                .readTree(Files.readString(Path.of("docs", FILE)))
                .path("components");

        releasedDocument(ReleasedVersion.LATEST)
                .path("components")
                .forEachEntry((kind, released) ->
                        assertThat(today.path(kind).propertyNames()).as(kind).containsAll(released.propertyNames()));
    }

    /** Generated clients have a class for each tag. */
    @Test
    void releasedOperationsKeepTheirTags() throws IOException {
        var today = JsonMapper.shared()
                .readTree(Files.readString(Path.of("docs", FILE)))
                .path("paths");
        for (var path : releasedDocument(ReleasedVersion.LATEST).path("paths").properties()) {
            path.getValue()
                    .forEachEntry((method, released) -> assertThat(
                                    today.path(path.getKey()).path(method).path("tags"))
                            .as("%s %s", method, path.getKey())
                            .isEqualTo(released.path("tags")));
        }
    }

    private static boolean hasNow(Correction correction, String line, Set<String> today) {
        return correction.now().equals(Corrections.NOTHING) || today.contains(operation(line) + correction.now());
    }

    private static boolean isOf(Correction correction, String line, String text) {
        return line.equals(operation(line) + text)
                && (correction.request().equals(ANY)
                        || (FILE + ": " + operation(line)).equals(correction.request() + ": "));
    }

    private static String operation(String line) {
        return line.substring(0, line.indexOf(": ") + 2);
    }

    private static JsonNode releasedDocument(String commit) throws IOException {
        try (var stream = new GZIPInputStream(Files.newInputStream(ReleasedVersion.document(commit)))) {
            return JsonMapper.shared().readTree(stream);
        }
    }
}
