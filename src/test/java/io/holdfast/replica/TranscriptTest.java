package io.holdfast.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs the transcripts in {@code transcripts} and {@code regressions}: requests, four dashes, expected results and
 * events. With {@code -Dholdfast.rewrite=true} the expected lines are replaced by the actual ones; review them before
 * you commit them.
 */
class TranscriptTest {

    private static final Path RESOURCES = Path.of("src/test/resources");
    private static final String DASHES = "----";

    @TestFactory
    Stream<DynamicTest> everyTranscriptMatches() {
        return transcripts()
                .map(file -> DynamicTest.dynamicTest(file.getFileName().toString(), () -> play(file)));
    }

    @Test
    void transcriptListIsNotEmpty() {
        assertThat(transcripts()).hasSizeGreaterThan(7);
    }

    private static Stream<Path> transcripts() {
        return Stream.of("transcripts", "regressions")
                .map(RESOURCES::resolve)
                .filter(Files::isDirectory)
                .flatMap(TranscriptTest::files)
                .filter(file -> file.toString().endsWith(".txt"))
                .sorted();
    }

    private static Stream<Path> files(Path folder) {
        try (var files = Files.list(folder)) {
            return files.toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void play(Path file) throws IOException {
        var expected = Files.readString(file);
        var actual = String.join("\n", play(expected.lines().toList())) + "\n";
        if (Boolean.getBoolean("holdfast.rewrite")) {
            Files.writeString(file, actual);
        }
        assertThat(actual).as(file.toString()).isEqualTo(expected);
    }

    /** Returns the transcript with the actual results of each section, preserving comments and blank lines. */
    private static List<String> play(List<String> lines) {
        var runner = new TranscriptRunner();
        var actual = new ArrayList<String>();
        var requests = new ArrayList<String>();
        boolean answering = false;
        for (var line : lines) {
            if (line.isEmpty()) {
                answering = false;
                requests.clear();
            }
            if (line.equals(DASHES)) {
                actual.add(DASHES);
                actual.addAll(runner.run(requests));
                answering = true;
            } else if (!answering) {
                actual.add(line);
                if (!line.startsWith("#") && !line.isEmpty()) {
                    requests.add(line);
                }
            }
        }
        return actual;
    }
}
