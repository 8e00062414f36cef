package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheEvent;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.access.CoherenceInspector;
import io.holdfast.cache.access.EntryAccess;
import io.holdfast.cache.access.EntryRelay;
import io.holdfast.cache.access.EntryRouter;
import io.holdfast.cache.access.VictimSelection;
import io.holdfast.cache.protocol.MessageToNode;
import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.FeatureLevel;
import io.holdfast.cluster.NodeMessenger;
import io.holdfast.cluster.ProposalGates;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The coherence protocol on this node, for all data groups: its local copies, its role as home, and the messages
 * between nodes.
 */
final class CoherentGroups implements HomeOutput, CoherenceSendQueue.Listener, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CoherentGroups.class);

    /** The tick interval while no node keeps copies. A read or a new lease ends it at once. */
    private static final Duration IDLE_TICK = Duration.ofSeconds(1);

    /** The components for one data group. */
    record Part(LocalCopies node, HomeGate home, LeaseRenewal leaseRenewal, RoutedVictimSelection victims) {}

    private final EntryRouter entryRouter;
    private final NodeMessenger nodeMessenger;
    private final FeatureLevel featureLevel;
    private final BooleanSupplier isSlow;
    private final CoherenceCalls calls;
    private final HomeMeters meters;
    private final RefreshMeters refreshMeters;
    private final CoherenceMessage.MessageCodec messageCodec = new CoherenceMessage.MessageCodec();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final CoherenceSendQueue coherenceSendQueue;
    private final ClientCopies clients;
    private final LocalClientLeases clientLeases;
    private final List<Part> parts = new ArrayList<>();
    private final PeriodicTask ticker;
    private volatile Function<CoherenceMessage.RelayRequest, CoherenceMessage> relayed =
            _ -> new CoherenceMessage.RelayFailure("the chosen node is starting", false);
    private volatile boolean closed;

    /** The constructor's parameters. */
    record Dependencies(
            EntryRouter entryRouter,
            NodeMessenger nodeMessenger,
            ProposalGates gates,
            FeatureLevel featureLevel,
            CopyPolicy copyPolicy,
            CoherenceProperties properties,
            SuspendAwareClock clock,
            long heapBytes,
            HomeMeters meters,
            RefreshMeters refreshMeters,
            BooleanSupplier isSlow,
            PeriodicScheduler scheduler) {}

    CoherentGroups(Dependencies dependencies) {
        this.entryRouter = dependencies.entryRouter();
        this.nodeMessenger = dependencies.nodeMessenger();
        this.featureLevel = dependencies.featureLevel();
        this.ticker = dependencies.scheduler().selfPaced(PeriodicWork.CACHE_LEASES, this::tickAll);
        this.isSlow = dependencies.isSlow();
        this.calls = new CoherenceCalls(nodeMessenger);
        this.meters = dependencies.meters();
        this.refreshMeters = dependencies.refreshMeters();
        this.coherenceSendQueue = new CoherenceSendQueue(nodeMessenger, messageCodec, this, threads);
        var properties = dependencies.properties();
        var clock = dependencies.clock();
        var timeout = properties.lease().multipliedBy(3);
        var settings = properties.home(dependencies.heapBytes(), Math.max(1, entryRouter.count()));
        var predecessor =
                Duration.ofMillis(CoherenceProperties.lengthened(CoherenceProperties.CLIENT_LEASE_MILLIS_MAX));
        this.clients = new ClientCopies(
                properties, predecessor, group -> parts.get(group).node().leaseMillis(), System::nanoTime);
        this.clientLeases = new LocalClientLeases(clients, key -> of(key).node(), threads);
        for (int number = 0; number < entryRouter.count(); number++) {
            var group = entryRouter.group(number);
            var home = new HomeGate(group, settings, dependencies.copyPolicy(), this, meters, messageCodec, timeout);
            dependencies.gates().install(group.name(), home);
            var route = new RoutedHomeClient(group, home, nodeMessenger, messageCodec);
            long bytes = properties.copyBytes() / entryRouter.count();
            var node = new LocalCopies(
                    group,
                    bytes,
                    clock,
                    route,
                    refreshMeters,
                    threads,
                    new LocalCopies.Clients(clients, number),
                    this::resumeTicks,
                    report -> {
                        var leader = group.leader();
                        if (leader != null && !closed) {
                            coherenceSendQueue.report(leader.node(), group.name(), report);
                        }
                    });
            var renewal = new LeaseRenewal(nodeMessenger.self(), node, clock, threads, properties);
            parts.add(new Part(node, home, renewal, new RoutedVictimSelection(group, home, calls)));
        }
        nodeMessenger.receive(request -> calls.answer(request, this::reply));
    }

    void start() {
        ticker.start();
    }

    /** Returns the delay before the next tick. */
    private Duration tickAll() {
        clients.tick();
        PeriodicTask.forEach(PeriodicWork.CACHE_LEASES, parts, this::tick);
        return isInUse() ? PeriodicWork.CACHE_LEASES.period() : IDLE_TICK;
    }

    @Override
    public void resumeTicks() {
        ticker.runWithin(PeriodicWork.CACHE_LEASES.period());
    }

    /**
     * Releases this node's leases before it stops, so that changes need not wait for them to expire. Returns when all
     * groups have recorded the release, or after the timeout.
     */
    void giveUpLeases(Duration timeout) {
        clients.stop();
        var returns = parts.stream()
                .map(part -> CompletableFuture.runAsync(part.leaseRenewal()::giveUp, threads))
                .toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(returns).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.info("not all leases could be released; changes may have to wait until they expire: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isInUse() {
        for (var part : parts) {
            if (part.leaseRenewal().isInUse() || !part.home().leases().isEmpty()) {
                return true;
            }
        }
        return clients.leaseCount() > 0;
    }

    private void tick(Part part) {
        part.home().tick();
        part.leaseRenewal().tick(isSlow.getAsBoolean());
        part.node().tick();
    }

    List<Part> parts() {
        return parts;
    }

    /** The memory that this node's copies use. */
    long nearBytes() {
        return parts.stream().mapToLong(part -> part.node().bytes()).sum();
    }

    /** See {@link CountersByCache#retain}. */
    void retainCounters(Predicate<CacheName> exists) {
        meters.retain(exists);
        refreshMeters.retain(exists);
    }

    ClientCopies clients() {
        return clients;
    }

    Part of(CacheKey key) {
        return parts.get(entryRouter.of(key));
    }

    /** The number of the entry's data group. */
    int numberOf(CacheKey key) {
        return entryRouter.of(key);
    }

    /** Whether every node can record transitions and answer relayed requests. */
    boolean supportsTracing() {
        return featureLevel.agreed() >= FeatureBound.SAFE_DEFAULTS;
    }

    /** Returns a relay, and lets it answer the relayed requests of other nodes. */
    EntryRelay relay(EntryAccess entryAccess) {
        var relay = new PeerEntryRelay(this, entryAccess);
        relayed = relay::answer;
        return relay;
    }

    DataGroup group(int number) {
        return entryRouter.group(number);
    }

    String self() {
        return nodeMessenger.self();
    }

    private Part named(String group) {
        for (var part : parts) {
            if (part.node().group().name().equals(group)) {
                return part;
            }
        }
        throw new IllegalArgumentException("unknown data group " + group);
    }

    /** See {@link VictimSelection#select}. */
    List<CacheCommand.Victim> selectVictims(DataGroup group, CacheName cache, int minimum) {
        return named(group.name()).victims().select(cache, minimum);
    }

    @Override
    public CoherenceMessage reply(CoherenceMessage question) {
        return switch (question) {
            case CoherenceMessage.Read read -> answerRead(read);
            case CoherenceMessage.HomeBatch orders ->
                named(orders.group()).node().applyBatch(orders);
            case CoherenceMessage.Hints hints -> {
                named(hints.group()).home().hinted(hints.node(), hints.lines());
                yield new CoherenceMessage.Noted();
            }
            case CoherenceMessage.LateDone late -> {
                named(late.group()).home().done(late.node(), late.done());
                yield new CoherenceMessage.Noted();
            }
            case CoherenceMessage.AskVictims asked ->
                named(asked.group()).victims().answer(asked.cache(), asked.minimum());
            case CoherenceMessage.AskUses asked ->
                new CoherenceMessage.UsesReported(named(asked.group()).node().takeUses(asked.cache(), asked.keys()));
            case CoherenceMessage.ClientRequest request -> clientLeases.answer(request);
            case CoherenceMessage.ListClients _ -> new CoherenceMessage.ClientsListed(clients.views());
            case CoherenceMessage.InspectEntry look -> seen(named(look.group()), look.key(), look.records());
            case CoherenceMessage.RelayRequest request -> relayed.apply(request);
            case CoherenceMessage.Survey _ ->
                new CoherenceMessage.Surveyed(
                        parts.stream().map(part -> part.node().copyCounts()).toList());
            default -> throw new IllegalArgumentException("not a request");
        };
    }

    private CoherenceMessage.EntryStatus seen(Part part, CacheKey key, boolean records) {
        var view = part.home().view(key);
        var home = view == null
                ? null
                : new CoherenceInspector.AtHome(
                        self(),
                        view.term(),
                        view.holders(),
                        view.owner(),
                        view.awaited(),
                        view.changes(),
                        view.sweeping());
        return part.node().seen(key, home, records);
    }

    /** See {@link CoherenceCalls#ask}. */
    CompletableFuture<@Nullable CoherenceMessage> ask(String node, CoherenceMessage request, Duration timeout) {
        return calls.ask(node, request, timeout);
    }

    CoherenceInspector.InvalidationCounts invalidationCounts(CacheName cache) {
        return meters.of(cache);
    }

    CoherenceInspector.RefreshCounts refreshCounts(CacheName cache) {
        return refreshMeters.of(cache);
    }

    private CoherenceMessage answerRead(CoherenceMessage.Read read) {
        try {
            return named(read.group()).home().answerRead(read);
        } catch (ClusterException e) {
            return new CoherenceMessage.NotHome(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void done(String node, CoherenceMessage.HomeBatch orders, CoherenceMessage.Done done, long nanos) {
        var home = named(orders.group()).home();
        home.done(node, done);
        home.downgraded(node, orders.downgrades());
        meters.acknowledged(orders, nanos);
    }

    @Override
    public void order(String node, String group, MessageToNode order) {
        if (!closed) {
            coherenceSendQueue.order(node, group, order);
        }
    }

    @Override
    public void offer(String node, String group, Supplier<CoherenceMessage.Offer> offer) {
        if (!closed) {
            coherenceSendQueue.offer(node, group, offer);
        }
    }

    @Override
    public void cleaned(DataGroup group, CacheEvent.Cleaned event) {
        named(group.name()).node().cleaned(event);
    }

    @Override
    public void expire(DataGroup group, CacheCommand.ExpireNode command) {
        if (closed) {
            return;
        }
        threads.execute(() -> {
            try {
                var unused = group.submitOwn(Request.unkeyed(command));
            } catch (ClusterException e) {
                LOG.debug("could not propose the expiry of a lease; will retry", e);
            }
        });
    }

    @Override
    public void close() {
        closed = true;
        ticker.stop();
        coherenceSendQueue.close();
        threads.shutdownNow();
    }
}
