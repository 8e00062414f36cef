package io.holdfast.api;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The fixtures of the released versions: data directories, backups, requests with responses, API documents. */
final class ReleasedVersion {

    private static final Path FOLDER = Path.of("src", "test", "resources", "releases");

    /** The commits of 0.1.0-M1 and the releases after it, which name the files. */
    static final List<String> COMMITS = readCommits();

    static final String LATEST = COMMITS.getLast();

    private ReleasedVersion() {}

    private static List<String> readCommits() {
        try {
            return Files.readAllLines(FOLDER.resolve("commits.txt"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Path requests(String commit) {
        return file(Path.of("http-tests-" + commit));
    }

    static Path document(String commit) {
        return file(Path.of("openapi-" + commit + ".json.gz"));
    }

    static Path file(Path name) {
        return FOLDER.resolve(name);
    }
}
