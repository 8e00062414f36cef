package io.holdfast.bench;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * A system that is measured through its Java client.
 *
 * @param driver the simple name of its {@link Driver} class
 * @param cycle how the client is used
 */
record DrivenSystem(Contender server, String driver, String cycle) implements Contender {

    /** The directory into which bench/fetch-clients downloads. */
    static final Path PEER_CLIENTS = Path.of("target/peer-clients");

    /** Enough for the JIT compilation of a client alone. */
    private static final Duration CLIENT_BURN_IN = Duration.ofSeconds(20);

    @Override
    public String name() {
        return server.name();
    }

    @Override
    public boolean consensus() {
        return server.consensus();
    }

    @Override
    public Duration burnIn(Duration atMost) {
        return server.runsOnJvm() ? atMost : Collections.min(List.of(atMost, CLIENT_BURN_IN));
    }

    @Override
    public Optional<String> missing() {
        boolean hasClient = server instanceof Holdfast || Files.isDirectory(PEER_CLIENTS);
        return server.missing().or(() -> hasClient ? Optional.empty() : Optional.of("no client: bench/fetch-clients"));
    }

    @Override
    public Cluster start(Nodes nodes) throws IOException, InterruptedException {
        return server.start(nodes);
    }

    Driver connect(Cluster cluster) throws IOException {
        try {
            return Class.forName(Driver.class.getPackageName() + "." + driver)
                    .asSubclass(Driver.class)
                    .getDeclaredConstructor(Cluster.class)
                    .newInstance(cluster);
        } catch (InvocationTargetException e) {
            throw new IOException("the client cannot connect: " + e.getCause(), e);
        } catch (ReflectiveOperationException e) {
            throw new IOException(driver + " has not been compiled: start the benchmark with bench/run", e);
        }
    }
}
