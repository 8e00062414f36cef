package io.holdfast.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The mean resource use of one node in a new cluster without clients. Needs Linux.
 *
 * @param cores the CPU time per second
 */
record IdleCost(String system, double residentMebibytes, double cores) {

    /** CPU time has a resolution of 10 ms, and JIT compilation continues for a while after a start. */
    private static final int MEASURE_FACTOR = 12;

    private static final Pattern RESIDENT = Pattern.compile("(?m)^VmRSS:\\s+(\\d+) kB$");

    /** The systems whose idle nodes the options ask for. */
    static List<Contender> systems(BenchOptions options) {
        return List.<Contender>of(options.holdfast(), new ZooKeeper(), new Etcd(options.ttlSeconds())).stream()
                .filter(system -> options.includes(ReportPart.IDLE) && options.wants(system.name()))
                .toList();
    }

    /** How long a cluster rests before the measurement, and how long it is then measured. */
    static Duration time(BenchOptions options) {
        return options.measure().multipliedBy(MEASURE_FACTOR);
    }

    /** @param clusters by the name of their system */
    static List<IdleCost> of(Map<String, Cluster> clusters, Duration time) throws IOException, InterruptedException {
        Thread.sleep(time);
        var before = new HashMap<String, Double>();
        clusters.forEach((system, cluster) -> before.put(system, cpuSeconds(cluster)));
        Thread.sleep(time);
        var costs = new ArrayList<IdleCost>();
        for (var entry : clusters.entrySet()) {
            double used = cpuSeconds(entry.getValue()) - before.get(entry.getKey());
            costs.add(of(entry.getKey(), entry.getValue(), used / time.toSeconds()));
        }
        return costs;
    }

    private static double cpuSeconds(Cluster cluster) {
        return new CpuClock(cluster.pids()).read().servers();
    }

    private static IdleCost of(String system, Cluster cluster, double cores) throws IOException {
        double mebibytes = 0;
        for (long pid : cluster.pids()) {
            mebibytes += residentMebibytes(Files.readString(Path.of("/proc", Long.toString(pid), "status")));
        }
        int nodes = cluster.pids().size();
        return new IdleCost(system, mebibytes / nodes, cores / nodes);
    }

    /** @param status the content of {@code /proc/PID/status} */
    static double residentMebibytes(String status) throws IOException {
        var resident = RESIDENT.matcher(status);
        if (!resident.find()) {
            throw new IOException("an idle node has exited; repeat the run with --keep, and read its log");
        }
        return Long.parseLong(resident.group(1)) / 1024.0;
    }
}
