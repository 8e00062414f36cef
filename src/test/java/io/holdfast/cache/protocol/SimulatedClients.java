package io.holdfast.cache.protocol;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.ClientIdentity;
import io.holdfast.cache.ClientRenewal;
import io.holdfast.cache.model.ClientRule;
import io.holdfast.testing.SeededRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Simulates clients that keep copies, with a real {@link ClientDirectory} on each node. Their messages are delayed,
 * duplicated, reordered and lost, and clients are paused. A client's clock shows real time, from which those of the nodes
 * drift. Without clients, nothing is drawn from the seed and the nodes behave as if they had no directory.
 */
final class SimulatedClients {

    private static final long LEASE_MILLIS = 120;

    private record Copy(long version, long untilMillis) {}

    private record Message(long dueMillis, Runnable delivery) {}

    /** The state of a client under one lease. */
    private static final class Lease {
        final String id;
        final int node;
        final Map<CacheKey, Copy> copies = new TreeMap<>();
        final Map<CacheKey, Long> reads = new TreeMap<>();
        long untilMillis;
        long confirmed;
        long poll;

        Lease(String id, int node) {
            this.id = id;
            this.node = node;
        }
    }

    private static final class Client {
        @Nullable
        Lease lease;

        ClientIdentity identity = new ClientIdentity("", "", "");
        long pausedUntil;
    }

    private final @Nullable ClientRule without;
    private final SeededRandom random;
    private final List<SimulatedNode> nodes;
    private final SimulatedLog log;
    private final LongSupplier now;
    private final Consumer<Letter> send;
    private final Consumer<String> note;
    private final List<Client> clients = new ArrayList<>();
    private final List<ClientDirectory> directories = new ArrayList<>();
    private final List<Message> network = new ArrayList<>();
    private final Set<String> receivedOrders = new HashSet<>();

    /** Releases of node leases that wait for clients, by node. */
    private final Map<Integer, Letter> releases = new LinkedHashMap<>();

    private long lastId;

    SimulatedClients(
            int count,
            @Nullable ClientRule without,
            SeededRandom random,
            List<SimulatedNode> nodes,
            SimulatedLog log,
            LongSupplier now,
            Consumer<Letter> send,
            Consumer<String> note) {
        this.without = without;
        this.random = random;
        this.nodes = nodes;
        this.log = log;
        this.now = now;
        this.send = send;
        this.note = note;
        for (int i = 0; i < count; i++) {
            clients.add(new Client());
        }
        nodes.forEach(node -> directories.add(directory(node, 0)));
    }

    private boolean keeps(ClientRule rule) {
        return rule != without;
    }

    private long clock(int node) {
        return nodes.get(node).clock(now.getAsLong());
    }

    /** The directory has room for about four copies, so that it also invalidates some to free memory. */
    private ClientDirectory directory(SimulatedNode node, long predecessorUntilMillis) {
        var settings = new ClientDirectory.Settings(LEASE_MILLIS, 8, 1_500, predecessorUntilMillis);
        return new ClientDirectory(settings, new ClientDirectory.Node() {
            @Override
            public long leaseMillis(int group) {
                if (!keeps(ClientRule.LEASE_WITHIN_NODE_LEASE)) {
                    return LEASE_MILLIS;
                }
                return node.controller.incarnation() == 0
                        ? 0
                        : node.controller.leaseUntilMillis() - clock(node.number());
            }

            @Override
            public void changed(String lease) {
                // polls do not wait
            }
        });
    }

    void restarted(SimulatedNode node) {
        boolean waits = !clients.isEmpty() && keeps(ClientRule.RESTART_WAITS);
        directories.set(node.number(), directory(node, waits ? clock(node.number()) + LEASE_MILLIS : 0));
        releases.remove(node.number());
    }

    /** Sends a node's acknowledgement now, or when its clients have dropped their copies. */
    void acknowledge(SimulatedNode node, MessageToNode order, Letter acknowledgement) {
        var directory = directories.get(node.number());
        Runnable later = () -> {
            note.accept("acknowledged late");
            send.accept(acknowledgement);
        };
        boolean isRepeated = !receivedOrders.add(node.name + order);
        boolean isDue = switch (order) {
            case MessageToNode.Invalidate one ->
                directory.invalidate(one.key(), clock(node.number()), later)
                        || !keeps(
                                isRepeated
                                        ? ClientRule.REPEATED_ACKNOWLEDGEMENT_WAITS
                                        : ClientRule.ACKNOWLEDGEMENT_WAITS);
            case MessageToNode.InvalidateTags purge ->
                directory.invalidate(0, purge.cache(), purge.tags(), clock(node.number()), later)
                        || !keeps(ClientRule.PURGE_WAITS);
            case MessageToNode.Downgrade _ -> true;
        };
        if (isDue) {
            send.accept(acknowledgement);
        }
    }

    boolean mayDropForWrite(SimulatedNode node, CacheKey key) {
        return !directories.get(node.number()).isHeld(key) || !keeps(ClientRule.NO_WRITER_DROP_WHILE_HELD);
    }

    boolean mayReportEviction(SimulatedNode node, CacheKey key) {
        return !directories.get(node.number()).isHeld(key) || !keeps(ClientRule.NO_EVICTION_HINT_WHILE_HELD);
    }

    boolean mayEndLease(SimulatedNode node) {
        return directories.get(node.number()).mayEndNodeLease(0, clock(node.number()))
                || !keeps(ClientRule.NODE_LEASE_OUTLASTS_COPIES);
    }

    void leaseLost(SimulatedNode node) {
        directories.get(node.number()).invalidate(0, clock(node.number()));
    }

    /** Sends the release of a node's lease now, or when its clients have dropped their copies. */
    void releaseLease(SimulatedNode node, Letter release) {
        leaseLost(node);
        if (mayEndLease(node)) {
            send.accept(release);
        } else {
            releases.put(node.number(), release);
        }
    }

    /** Called every millisecond. */
    void tick() {
        if (clients.isEmpty() || now.getAsLong() % 5 != 0) {
            return;
        }
        for (var node : nodes) {
            if (node.pausedUntil <= now.getAsLong()) {
                directories.get(node.number()).tick(clock(node.number()));
                if (releases.containsKey(node.number()) && mayEndLease(node)) {
                    send.accept(Objects.requireNonNull(releases.remove(node.number())));
                }
            }
        }
    }

    void step() {
        for (var client : clients) {
            deliver();
            if (client.pausedUntil <= now.getAsLong()) {
                act(client);
            }
        }
    }

    private void post(Runnable delivery) {
        network.add(new Message(now.getAsLong() + (random.percent(5) ? random.between(1, 200) : 0), delivery));
    }

    private void deliver() {
        var due = network.stream()
                .filter(message -> message.dueMillis() <= now.getAsLong())
                .toList();
        if (!due.isEmpty()) {
            var message = random.pick(due);
            if (!random.percent(3)) {
                network.remove(message);
            }
            if (!random.percent(3)) {
                message.delivery().run();
            }
        }
    }

    private void toNode(Lease lease, Runnable delivery) {
        post(() -> {
            if (nodes.get(lease.node).pausedUntil <= now.getAsLong()) {
                delivery.run();
            }
        });
    }

    private void act(Client client) {
        var lease = client.lease;
        int choice = random.below(1_000);
        if (lease == null) {
            open(client, Map.of());
        } else if (choice < 150) {
            read(client, lease);
        } else if (choice < 280) {
            poll(client, lease);
        } else if (choice < 285) {
            client.pausedUntil = now.getAsLong() + random.between(10, 300);
        } else if (choice < 288) {
            close(client, lease);
        }
    }

    /** Each lease has its own identity, so that penalties do not keep clients out of the run. */
    private void open(Client client, Map<CacheKey, Copy> inherited) {
        var lease = new Lease("lease-" + ++lastId, random.below(nodes.size()));
        client.identity = new ClientIdentity(lease.id, lease.id, "");
        client.lease = lease;
        lease.copies.putAll(inherited);
        if (directories
                        .get(lease.node)
                        .open(lease.id, client.identity, clock(lease.node))
                        .refusal()
                == null) {
            lease.untilMillis = now.getAsLong() + shortened(LEASE_MILLIS);
        }
    }

    private void close(Client client, Lease lease) {
        var identity = client.identity;
        toNode(lease, () -> directories.get(lease.node).close(lease.id, identity));
        if (keeps(ClientRule.DROP_PRECEDES_CLOSE) || random.percent(50)) {
            open(client, keeps(ClientRule.NEW_LEASE_STARTS_EMPTY) ? Map.of() : lease.copies);
        }
    }

    private static long shortened(long millis) {
        return millis - millis / 50 - 2;
    }

    private void poll(Client client, Lease lease) {
        long sent = now.getAsLong();
        long confirmed = lease.confirmed;
        long poll = ++lastId;
        lease.poll = poll;
        var identity = client.identity;
        toNode(lease, () -> {
            var directory = directories.get(lease.node);
            var unused = directory.confirm(lease.id, identity, confirmed, clock(lease.node));
            var renewal = directory.renew(lease.id, identity, clock(lease.node), clock(lease.node));
            post(() -> {
                if (lease.equals(client.lease) && lease.poll == poll) {
                    renewed(
                            client,
                            lease,
                            renewal,
                            keeps(ClientRule.LEASE_COUNTS_FROM_REQUEST) ? sent : now.getAsLong());
                }
            });
        });
    }

    private void renewed(Client client, Lease lease, ClientRenewal renewal, long fromMillis) {
        lease.poll = 0;
        if (renewal.refusal() != null) {
            note.accept("client refused");
            close(client, lease);
            return;
        }
        for (var invalidation : renewal.invalidations()) {
            var key = new CacheKey(invalidation.cache(), Objects.requireNonNull(invalidation.key()));
            lease.copies.remove(key);
            if (keeps(ClientRule.INVALIDATION_DISCARDS_READ) && lease.reads.remove(key) != null) {
                note.accept("client discarded a read");
            }
            lease.confirmed = invalidation.sequence();
        }
        lease.untilMillis = fromMillis + shortened(renewal.leaseMillis());
    }

    /** The grant and the lookup are separate steps. The lookup is linearizable, as the other invariants show. */
    private void read(Client client, Lease lease) {
        var key = random.percent(60) ? Keys.A : random.pick(Keys.ALL);
        long sent = now.getAsLong();
        long read = ++lastId;
        lease.reads.put(key, read);
        var identity = client.identity;
        long early = log.content(key).version();
        toNode(lease, () -> {
            long lifetime = grant(lease, identity, key);
            post(() -> {
                long version =
                        keeps(ClientRule.GRANT_PRECEDES_READ) ? log.content(key).version() : early;
                post(() -> {
                    if (lease.reads.remove(key, read) && lifetime > 0) {
                        note.accept("client kept a copy");
                        lease.copies.put(
                                key, new Copy(version, lifetime == Long.MAX_VALUE ? lifetime : sent + lifetime));
                    }
                });
            });
        });
    }

    private long grant(Lease lease, ClientIdentity identity, CacheKey key) {
        var node = nodes.get(lease.node);
        var copy = node.canRead(key, now.getAsLong()) ? node.lines().get(key) : null;
        if (copy == null && keeps(ClientRule.GRANT_NEEDS_NODE_COPY)) {
            return 0;
        }
        List<String> tags = copy != null && copy.value().tagged() ? SimulatedHome.TAGS : List.of();
        if (!directories.get(lease.node).grant(lease.id, identity, key, 0, tags, clock(lease.node))) {
            return 0;
        }
        return copy == null || copy.untilMillis() == Long.MAX_VALUE || !keeps(ClientRule.COPY_EXPIRES_WITH_ENTRY)
                ? Long.MAX_VALUE
                : shortened(copy.untilMillis() - clock(lease.node));
    }

    /** Compares every readable copy with the log. */
    void look() {
        for (var client : clients) {
            var lease = client.lease;
            if (lease != null && now.getAsLong() < lease.untilMillis) {
                lease.copies.forEach((key, copy) -> {
                    long committed = log.content(key).version();
                    if (now.getAsLong() < copy.untilMillis() && copy.version() != committed) {
                        throw new InvariantViolation("client of n" + lease.node + " can read version " + copy.version()
                                + " of " + key + " though " + committed + " is committed");
                    }
                });
            }
        }
    }
}
