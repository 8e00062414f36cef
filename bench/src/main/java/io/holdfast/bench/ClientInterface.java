package io.holdfast.bench;

import java.io.IOException;
import java.util.Locale;
import java.util.Optional;

/** A way to call Holdfast, with its counterpart for the peers. It is a column of the table of features. */
enum ClientInterface {
    HTTP("HTTP"),
    JAVA("Java"),
    SPRING("Spring"),
    PYTHON("Python"),
    DJANGO("Django"),
    TYPESCRIPT("TypeScript"),
    KEYV("Keyv"),
    CLI("CLI");

    final String label;

    ClientInterface(String label) {
        this.label = label;
    }

    FeatureDriver holdfast(FeatureServers servers, Cleanup cleanup) throws IOException {
        var node = servers.node(HoldfastServer.NAME);
        return switch (this) {
            case HTTP -> new HttpFeatures(node);
            case JAVA -> new JavaFeatures(node);
            case SPRING -> SpringFeatures.onHoldfast(node, cleanup);
            case PYTHON -> program("python_client.py", "holdfast", servers, cleanup);
            case DJANGO -> program("django_backends.py", "holdfast", servers, cleanup);
            case TYPESCRIPT -> program("typescript-client.mjs", "holdfast", servers, cleanup);
            case KEYV -> program("keyv-stores.mjs", "holdfast", servers, cleanup);
            case CLI -> new CommandLineFeatures(node);
        };
    }

    Optional<FeatureDriver> peer(FeatureServers servers, Cleanup cleanup) throws IOException {
        return Optional.ofNullable(
                switch (this) {
                    case HTTP, CLI -> null;
                    case JAVA -> new JavaPeerFeatures(servers);
                    case SPRING -> servers.has("redis") ? SpringFeatures.onRedis(servers.node("redis"), cleanup) : null;
                    case PYTHON -> program("python_peers.py", "peer", servers, cleanup);
                    case DJANGO -> program("django_backends.py", "peer", servers, cleanup);
                    case TYPESCRIPT -> program("typescript-peers.mjs", "peer", servers, cleanup);
                    case KEYV -> program("keyv-stores.mjs", "peer", servers, cleanup);
                });
    }

    private static FeatureDriver program(String file, String side, FeatureServers servers, Cleanup cleanup)
            throws IOException {
        return cleanup.add(new ProgramDriver(file, side, servers.environment()));
    }

    /** The name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
