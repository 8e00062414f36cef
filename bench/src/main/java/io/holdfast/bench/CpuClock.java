package io.holdfast.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** Reads cumulative CPU time in seconds from /proc on Linux. On other systems all values are NaN. */
final class CpuClock {

    /** The kernel reports CPU time in hundredths of a second (USER_HZ), regardless of its internal tick rate. */
    private static final double TICKS_PER_SECOND = 100;

    static final int CORES = Runtime.getRuntime().availableProcessors();

    /** The CPU time of the servers, of this program with its ended children, and of the whole machine, which includes both. */
    record Reading(double servers, double client, double machine) {

        Reading since(Reading earlier) {
            return new Reading(servers - earlier.servers, client - earlier.client, machine - earlier.machine);
        }

        /** The CPU time of all other programs, of the kernel's threads, and of other virtual machines. */
        double others() {
            return Math.max(0, machine - servers - client);
        }
    }

    private final List<Long> serverPids;

    CpuClock(List<Long> serverPids) {
        this.serverPids = serverPids;
    }

    /** Waits for the given time, and returns the shares of the machine, from 0 to 1, that were used meanwhile. */
    static Reading sample(List<Long> serverPids, Duration time) throws InterruptedException {
        var clock = new CpuClock(serverPids);
        var before = clock.read();
        long began = System.nanoTime();
        Thread.sleep(time);
        var used = clock.read().since(before);
        double capacity = (System.nanoTime() - began) / 1e9 * CORES;
        return new Reading(used.servers / capacity, used.client / capacity, used.machine / capacity);
    }

    Reading read() {
        double servers = serverPids.isEmpty() ? Double.NaN : 0;
        for (long pid : serverPids) {
            servers += processSeconds(Path.of("/proc", Long.toString(pid), "stat"));
        }
        return new Reading(servers, processSeconds(Path.of("/proc/self/stat")), machineSeconds());
    }

    private static double processSeconds(Path stat) {
        try {
            return processSeconds(Files.readString(stat));
        } catch (IOException e) {
            return Double.NaN;
        }
    }

    /**
     * User and system time of a process and its ended children: fields 14 to 17. Parsing starts after the name, which may
     * contain spaces.
     */
    static double processSeconds(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return Arrays.stream(fields, 11, 15).mapToLong(Long::parseLong).sum() / TICKS_PER_SECOND;
    }

    private static double machineSeconds() {
        try {
            return machineSeconds(Files.readString(Path.of("/proc/stat")));
        } catch (IOException e) {
            return Double.NaN;
        }
    }

    /** The busy time of all cores: user, nice, system, irq, softirq and steal. */
    static double machineSeconds(String stat) {
        String[] fields = stat.lines().findFirst().orElse("").split("\\s+");
        long ticks = 0;
        for (int field : new int[] {1, 2, 3, 6, 7, 8}) {
            ticks += Long.parseLong(fields[field]);
        }
        return ticks / TICKS_PER_SECOND;
    }
}
