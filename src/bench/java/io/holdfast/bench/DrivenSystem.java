package io.holdfast.bench;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A system that is measured through its Java client.
 *
 * @param driver the simple name of its {@link Driver} class
 * @param cycle how the client is used
 */
record DrivenSystem(Contender server, String driver, String cycle) implements Contender {

    /** The directory into which bench/fetch-clients downloads. */
    static final Path PEER_CLIENTS = Path.of("target/peer-clients");

    static final DrivenSystem ZOOKEEPER = peer(new ZooKeeper(), "CuratorDriver");
    static final DrivenSystem RABBITMQ = peer(new RabbitMq(), "RabbitMqDriver");
    static final DrivenSystem HAZELCAST = peer(new Hazelcast(), "HazelcastDriver");
    static final DrivenSystem REDIS = new DrivenSystem(
            new Redis(0),
            "RedisDriver",
            "NOT CONSENSUS: GET and SET at the primary, with a socket per thread. Each SET is followed by WAIT 1.");

    /** Selects one of the loads of a connected client. */
    interface LoadSelector {
        Comparison.Load from(ClientLoads loads) throws IOException, InterruptedException;
    }

    static DrivenSystem holdfast(BenchOptions options) {
        return new DrivenSystem(
                options.holdfast(),
                "HoldfastDriver",
                "the Java client, with a session per instance; the caches of the instances take the nodes in turn.");
    }

    private static DrivenSystem peer(Contender server, String driver) {
        return new DrivenSystem(server, driver, server.cycle());
    }

    /** Whether the system of this name is a peer that is measured through its Java client. */
    static boolean isPeer(String name) {
        return Stream.of(ZOOKEEPER, RABBITMQ, HAZELCAST)
                .anyMatch(peer -> peer.name().equals(name));
    }

    @Override
    public String name() {
        return server.name();
    }

    @Override
    public boolean consensus() {
        return server.consensus();
    }

    @Override
    public boolean runsOnJvm() {
        return server.runsOnJvm();
    }

    @Override
    public Optional<String> missing() {
        boolean hasClient = !isPeer(name()) || Files.isDirectory(PEER_CLIENTS);
        return server.missing().or(() -> hasClient ? Optional.empty() : Optional.of("no client: bench/fetch-clients"));
    }

    @Override
    public Cluster start(Nodes nodes) throws IOException, InterruptedException {
        return server.start(nodes);
    }

    Comparison.Side side(Optional<Duration> sessionTtl, int instances, LoadSelector load) {
        return new Comparison.Side(this, cycle, cluster -> {
            var client = new Fleet();
            try {
                for (int instance = 0; instance < instances; instance++) {
                    client.add(connect(new Driver.Settings(cluster.endpoints(), sessionTtl, instance)));
                }
                return new DriverLoad(client, load.from(new ClientLoads(client, cluster)));
            } catch (IOException | RuntimeException e) {
                client.close();
                throw new IOException(e);
            }
        });
    }

    Driver connect(Driver.Settings settings) throws IOException {
        try {
            return Class.forName(Driver.class.getPackageName() + "." + driver)
                    .asSubclass(Driver.class)
                    .getDeclaredConstructor(Driver.Settings.class)
                    .newInstance(settings);
        } catch (InvocationTargetException e) {
            throw new IOException("the client cannot connect: " + e.getCause(), e);
        } catch (ReflectiveOperationException e) {
            throw new IOException(driver + " has not been compiled: start the benchmark with bench/run", e);
        }
    }

    /** A load that owns its driver, and turns the unchecked exceptions of a client into a failed run. */
    private record DriverLoad(Driver driver, Comparison.Load load) implements Comparison.Load {

        @Override
        public ClosedLoop.Outcome run(int threads, Duration warmup, Duration measure)
                throws IOException, InterruptedException {
            try {
                return load.run(threads, warmup, measure);
            } catch (RuntimeException e) {
                throw new IOException(e);
            }
        }

        @Override
        public void close() {
            driver.close();
        }
    }
}
