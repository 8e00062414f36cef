package io.holdfast.api;

import java.nio.file.Path;
import java.util.List;

/** The fixtures of the released versions: data directories, a backup, requests with responses, API documents. */
final class ReleasedVersion {

    static final List<String> COMMITS = List.of("2b42174", "0c8af37");

    private static final Path FOLDER = Path.of("src", "test", "resources", "releases");

    private ReleasedVersion() {}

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
