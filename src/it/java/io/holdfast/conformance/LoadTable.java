package io.holdfast.conformance;

import io.holdfast.conformance.LoadCell.Ending;
import io.holdfast.conformance.LoadCell.Meanwhile;
import io.holdfast.conformance.LoadRun.Clients;
import io.holdfast.fixture.ConcurrentChecks;
import io.holdfast.fixture.ConcurrentChecks.Check;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;

/** Runs the load table on all adapters; see {@code clients/conformance/README.md}. */
final class LoadTable implements AutoCloseable {

    static final String NAME = "loads";

    /** Each cell has twenty callers, and the machine has other work. */
    private static final int CELLS_AT_ONCE = 3;

    private final ConformanceCluster cluster;
    private final FaultyProxies proxies;
    private final List<AdapterProcess> processes = new ArrayList<>();
    private final ConcurrentChecks checks = new ConcurrentChecks();
    private final Random random = new Random(Long.getLong("seed", 1));

    LoadTable(ConformanceCluster cluster) throws IOException {
        this.cluster = cluster;
        proxies = new FaultyProxies(cluster.proxyTargets(), null);
    }

    List<DynamicTest> run(List<Adapter> adapters) throws Exception {
        var steady = new LinkedHashMap<Clients, List<LoadCell>>();
        var withLeaderChange = new LinkedHashMap<Clients, List<LoadCell>>();
        for (var adapter : adapters) {
            processes.add(start(adapter));
            processes.add(start(adapter));
            var clients = new Clients(adapter, List.copyOf(processes.reversed().subList(0, 2)));
            var cells = cellsOf(adapter).stream()
                    .collect(Collectors.partitioningBy(cell -> cell.meanwhile() == Meanwhile.LEADER_CHANGE));
            steady.put(clients, new ArrayList<>(cells.get(false)));
            withLeaderChange.put(clients, new ArrayList<>(cells.get(true)));
        }
        runSteady(steady);
        while (withLeaderChange.values().stream().anyMatch(cells -> !cells.isEmpty())) {
            runAcrossOneLeaderChange(withLeaderChange);
        }
        return checks.tests();
    }

    private List<LoadCell> cellsOf(Adapter adapter) {
        boolean canCancel = adapter.runs(Scenario.named("09-cancellation"));
        return (Scenario.isThorough() ? LoadCell.all() : LoadCell.sample(random))
                .stream()
                        .filter(cell -> canCancel || cell.ending() != Ending.CANCELLED)
                        .sorted(Comparator.comparing(cell -> !cell.ending().isSlow()))
                        .toList();
    }

    private void runSteady(Map<Clients, List<LoadCell>> table) throws InterruptedException {
        var slots = table.keySet().stream().collect(Collectors.toMap(it -> it, _ -> new Semaphore(CELLS_AT_ONCE)));
        while (table.values().stream().anyMatch(cells -> !cells.isEmpty())) {
            table.forEach((clients, cells) -> {
                if (!cells.isEmpty() && slots.get(clients).tryAcquire()) {
                    add(clients, cells.removeFirst(), () -> {}, slots.get(clients)::release);
                }
            });
            Thread.sleep(50);
        }
        checks.awaitAll();
    }

    /** Takes some cells of each adapter from the table, and kills the leader once all of them are loading. */
    private void runAcrossOneLeaderChange(Map<Clients, List<LoadCell>> table) throws InterruptedException {
        var changed = new CompletableFuture<Void>();
        var arrivals = new ArrayList<CountDownLatch>();
        table.forEach((clients, cells) -> {
            for (int i = 0; i < CELLS_AT_ONCE && !cells.isEmpty(); i++) {
                var arrived = new CountDownLatch(1);
                arrivals.add(arrived);
                Check awaitChange = () -> {
                    arrived.countDown();
                    changed.get(5, TimeUnit.MINUTES);
                };
                add(clients, cells.removeFirst(), awaitChange, arrived::countDown);
            }
        });
        for (var arrived : arrivals) {
            arrived.await();
        }
        cluster.require("PUT", "queues/" + NAME, Map.of()); // the cluster has one data group
        var leader = cluster.leader("queues/" + NAME + "/stats", "/shards/0/leader");
        cluster.kill(leader);
        cluster.require("PUT", "caches/ready/entries/" + NAME, Map.of());
        changed.complete(null);
        checks.awaitAll();
        cluster.crash(leader);
    }

    private void add(Clients clients, LoadCell cell, Check changeLeader, Runnable onEnd) {
        checks.add(clients.adapter().name() + " load " + cell, () -> {
            try (var own = startOwnProcess(clients.adapter(), cell.ending())) {
                var first = own == null ? clients.processes().getFirst() : own;
                new LoadRun(cluster, proxies, clients, cell).run(first, changeLeader);
            } finally {
                onEnd.run();
            }
        });
    }

    private @Nullable AdapterProcess startOwnProcess(Adapter adapter, Ending ending)
            throws IOException, InterruptedException {
        if (ending != Ending.UNREACHABLE) {
            return ending == Ending.KILLED ? start(adapter) : null;
        }
        var urls = proxies.urls().stream().map(URI::toString).collect(Collectors.joining(","));
        return new AdapterProcess(
                adapter,
                Map.of("HOLDFAST_URL", urls, "HOLDFAST_KEY", cluster.key("writer")),
                JsonPatterns.object(Map.of("cacheTimeout", LoadRun.CACHE_TIMEOUT.toSeconds())));
    }

    private AdapterProcess start(Adapter adapter) throws IOException, InterruptedException {
        return new AdapterProcess(adapter, cluster.environment(), JsonPatterns.object(Map.of()));
    }

    @Override
    public void close() throws IOException {
        processes.forEach(AdapterProcess::close);
        proxies.close();
    }
}
