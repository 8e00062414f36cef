package io.holdfast.api;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.StreamSupport;
import java.util.zip.GZIPInputStream;

/** The recorded files: the requests and the API document of the latest release, and the data of every version. */
final class ReleasedVersion {

    static final Path FOLDER = Path.of("src", "test", "resources", "releases");

    private ReleasedVersion() {}

    /** The recorded commits, from the oldest to the latest release. */
    static List<String> commits() throws IOException {
        return Files.readAllLines(FOLDER.resolve("commits.txt"));
    }

    static Path requests() throws IOException {
        return FOLDER.resolve("http-tests-" + commits().getLast());
    }

    static InputStream document() throws IOException {
        return new GZIPInputStream(
                Files.newInputStream(FOLDER.resolve("openapi-" + commits().getLast() + ".json.gz")));
    }

    static List<Path> list(Path folder, String glob) throws IOException {
        try (var files = Files.newDirectoryStream(folder, glob)) {
            return StreamSupport.stream(files.spliterator(), false).sorted().toList();
        }
    }
}
