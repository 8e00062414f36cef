package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;

/** A system that is measured through its Java client. */
record DrivenSystem(Contender server, Driver.Factory drivers) {

    static final DrivenSystem ZOOKEEPER = new DrivenSystem(new ZooKeeper(), CuratorDriver::new);
    static final DrivenSystem RABBITMQ = new DrivenSystem(new RabbitMq(), RabbitMqDriver::new);
    static final DrivenSystem REDIS = new DrivenSystem(new Redis(), RedisDriver::new);

    /** Selects one of the loads of a connected client. */
    interface LoadSelector {
        Comparison.Load from(ClientLoads loads) throws IOException, InterruptedException;
    }

    static DrivenSystem holdfast(Contender server) {
        return new DrivenSystem(server, HoldfastDriver::new);
    }

    Comparison.Side side(int instances, LoadSelector load) {
        return new Comparison.Side(server, cluster -> {
            var fleet = Fleet.connect(drivers, cluster.endpoints(), instances);
            try {
                return new DriverLoad(fleet, load.from(new ClientLoads(fleet, cluster)));
            } catch (IOException | RuntimeException e) {
                fleet.close();
                throw new IOException(e);
            }
        });
    }

    /** A load that owns its driver, and turns the unchecked exceptions of a client into a failed run. */
    private record DriverLoad(Driver driver, Comparison.Load load) implements Comparison.Load {

        @Override
        public Measurement run(int threads, Duration warmup, Duration measure)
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
