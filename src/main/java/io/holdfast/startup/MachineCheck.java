package io.holdfast.startup;

import io.holdfast.disk.GroupCopy;
import io.holdfast.disk.NativeLibrary;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.config.NodeProperties;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.transport.PeerAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ExitCodeGenerator;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ApplicationListener;

/**
 * Checks the ports, the addresses, the directories and the native library before the node is built, so that a failure
 * leaves no data and no half-formed cluster. The node itself checks the access to its data directory, as its first step.
 */
public final class MachineCheck implements ApplicationListener<ApplicationPreparedEvent> {

    private static final int PORT_MAX = 65_535;

    private static final class UnmetRequirementException extends RuntimeException implements ExitCodeGenerator {

        private static final long serialVersionUID = 1L;

        private UnmetRequirementException(String message, @Nullable Throwable cause) {
            super(message, cause);
        }

        @Override
        public int getExitCode() {
            return StartFailure.RESOURCE_UNAVAILABLE;
        }
    }

    /** An address at which the node listens, and the settings that select it. */
    private record Listener(InetSocketAddress address, String hostSetting, String portSetting) {}

    @Override
    public void onApplicationEvent(ApplicationPreparedEvent event) {
        var environment = event.getApplicationContext().getEnvironment();
        var settings = new Binder(
                ConfigurationPropertySources.get(environment),
                new PropertySourcesPlaceholdersResolver(environment),
                null,
                editors -> editors.registerCustomEditor(Path.class, new FilePathEditor()));
        var node = settings.bindOrCreate("holdfast.node", NodeProperties.class);
        checkTogether(listeners(settings, node));
        checkUnused(Objects.requireNonNull(node.dataDir()));
        checkTemporaryDirectory();
        if (node.role() != NodeRole.EDGE) {
            loadNativeLibrary();
        }
    }

    private static List<Listener> listeners(Binder settings, NodeProperties node) {
        var listeners = new ArrayList<Listener>();
        int httpPort = settings.bind("server.port", Integer.class).orElse(8080);
        addHttp(settings, "server", httpPort, listeners);
        int managementPort =
                settings.bind("management.server.port", Integer.class).orElse(httpPort);
        if (managementPort != httpPort) {
            addHttp(settings, "management.server", managementPort, listeners);
        }
        var cluster = settings.bindOrCreate("holdfast.cluster", ClusterProperties.class);
        var self = PeerDirectory.of(node, cluster, httpPort).self();
        int port = node.peerPort() != 0
                ? node.peerPort()
                : PeerAddress.parse(self.address()).port();
        listeners.add(new Listener(
                node.peerHost().isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(node.peerHost(), port),
                "holdfast.node.peer-host",
                node.peerPort() != 0 || cluster.members().isEmpty()
                        ? "holdfast.node.peer-port"
                        : "this node's peer port in holdfast.cluster.members"));
        return listeners;
    }

    /** A negative port turns the server off. */
    private static void addHttp(Binder settings, String prefix, int port, List<Listener> listeners) {
        if (port > PORT_MAX) {
            throw new UnmetRequirementException(
                    "there is no port %s; set %s.port to at most %s".formatted(port, prefix, PORT_MAX), null);
        }
        if (port >= 0) {
            var host = settings.bind(prefix + ".address", InetAddress.class).orElse(null);
            listeners.add(new Listener(new InetSocketAddress(host, port), prefix + ".address", prefix + ".port"));
        }
    }

    /** Keeps each port open while the following ones are checked, which reveals a port that is configured twice. */
    private static void checkTogether(List<Listener> listeners) {
        if (listeners.isEmpty()) {
            return;
        }
        var first = listeners.getFirst();
        try (var _ = bind(first.address())) {
            checkTogether(listeners.subList(1, listeners.size()));
        } catch (IOException e) {
            throw new UnmetRequirementException(explain(first, e), e);
        }
    }

    /** The system's message depends on the platform and the language, so a second attempt tells host and port apart. */
    private static String explain(Listener listener, IOException failure) {
        var address = listener.address();
        var host = address.getHostString();
        try (var _ = bind(new InetSocketAddress(host, 0))) {
            return "cannot listen on port %s of %s (%s); free that port, or set %s to another one"
                    .formatted(address.getPort(), host, failure.getMessage(), listener.portSetting());
        } catch (IOException _) {
            return "cannot listen on %s (%s); set %s to an address of this machine"
                    .formatted(host, failure.getMessage(), listener.hostSetting());
        }
    }

    private static ServerSocket bind(InetSocketAddress address) throws IOException {
        var socket = new ServerSocket();
        try {
            socket.bind(address);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** The node would repair and clean up the files of the other one before Ratis notices its locks. */
    private static void checkUnused(Path dataDir) {
        try (var groups = Files.newDirectoryStream(dataDir.resolve("raft"))) {
            for (var group : groups) {
                if (GroupCopy.isInUse(group)) {
                    throw new UnmetRequirementException(
                            "another node is running in %s; stop it, or set holdfast.node.data-dir to another directory"
                                    .formatted(dataDir.toAbsolutePath()),
                            null);
                }
            }
        } catch (IOException _) {
            // The directory is new, or the node will report why it cannot use it.
        }
    }

    private static void checkTemporaryDirectory() {
        try {
            Files.delete(Files.createTempFile("holdfast", null));
        } catch (IOException e) {
            throw new UnmetRequirementException(
                    "cannot create a temporary file (%s); set -Djava.io.tmpdir to a directory that this user can write"
                            .formatted(e),
                    e);
        }
    }

    private static void loadNativeLibrary() {
        try {
            NativeLibrary.load();
        } catch (IOException e) {
            var platform = System.getProperty("os.name") + " on " + System.getProperty("os.arch");
            throw new UnmetRequirementException(
                    "cannot load the native library of RocksDB for " + platform + " (" + e.getMessage()
                            + "); set -Djava.io.tmpdir to a directory with free space that is not mounted noexec",
                    e);
        }
    }
}
