package io.holdfast.startup;

import io.holdfast.cluster.NodeDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Unpacks the jar in the first usable place: the user's caches, the node's data directory, the temporary directory. */
final class CacheLocations {

    private static final String DATA_DIR = "holdfast.node.data-dir";

    /** The copy is about as large as the jar, and must not take the space that the data needs. */
    private static final int FREE_SPACE_FACTOR = 20;

    private interface Location {
        Path create() throws IOException;
    }

    private CacheLocations() {}

    /**
     * @param arguments the node's settings. Configuration files cannot be read before the jar is unpacked
     * @throws IOException if no place is usable; the message has the reason for each
     */
    static UnpackedJar unpack(Path jar, List<String> arguments, Map<String, String> environment) throws IOException {
        var locations = new ArrayList<Location>();
        locations.add(() -> PrivateDirectory.in(userCaches(environment)));
        var data = dataDirectory(arguments, environment);
        if (data != null) {
            // Unlike the temporary directory, this one is not cleaned while the node runs.
            locations.add(() -> {
                NodeDirectory.create(Path.of(data));
                if (Path.of(data).toFile().getUsableSpace() < FREE_SPACE_FACTOR * Files.size(jar)) {
                    throw new IOException(data + " has too little free space");
                }
                return PrivateDirectory.sharedWithGroupIn(Path.of(data));
            });
        }
        locations.add(() -> PrivateDirectory.in(Path.of(System.getProperty("java.io.tmpdir"))));
        var failures = new ArrayList<Exception>();
        for (var location : locations) {
            try {
                return UnpackedJar.open(jar, location.create());
            } catch (IOException | InvalidPathException e) {
                // Without a locale, the JVM cannot encode a path with an accent.
                failures.add(e);
            }
        }
        throw new IOException(failures.toString());
    }

    private static Path userCaches(Map<String, String> environment) throws IOException {
        var caches = environment.getOrDefault("XDG_CACHE_HOME", "");
        if (!caches.isEmpty()) {
            return Path.of(caches);
        }
        // The home of a user without a name is "?".
        var home = Path.of(System.getProperty("user.home"));
        if (!home.isAbsolute()) {
            throw new IOException("this user has no home directory");
        }
        return home.resolve(".cache");
    }

    /** Returns null unless the directory is set, and has no placeholder or prefix that only Spring can resolve. */
    private static @Nullable String dataDirectory(List<String> arguments, Map<String, String> environment) {
        var directory = arguments.stream()
                .filter(argument -> argument.startsWith("--" + DATA_DIR + "="))
                .map(argument -> argument.substring(argument.indexOf('=') + 1))
                .findFirst()
                .orElse(System.getProperty(DATA_DIR, environment.getOrDefault("HOLDFAST_NODE_DATA_DIR", "")));
        return directory.isBlank() || directory.contains("${") || directory.startsWith("file:") ? null : directory;
    }
}
