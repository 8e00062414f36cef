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

    /**
     * Lets the clusters rest for twelve times the length of a run, and then measures them for as long.
     *
     * @param clusters by the name of their system
     */
    static List<IdleCost> of(Map<String, Cluster> clusters, Duration run) throws IOException, InterruptedException {
        var time = run.multipliedBy(MEASURE_FACTOR);
        Thread.sleep(time);
        var before = new HashMap<String, Double>();
        clusters.forEach((system, cluster) -> before.put(system, cpuSeconds(cluster)));
        Thread.sleep(time);
        var costs = new ArrayList<IdleCost>();
        for (var entry : clusters.entrySet()) {
            double used = cpuSeconds(entry.getValue()) - before.getOrDefault(entry.getKey(), Double.NaN);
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
