package io.holdfast.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads cumulative CPU time in seconds from /proc on Linux. On other systems all values are NaN. */
final class CpuClock {

    /** The kernel reports CPU time in hundredths of a second (USER_HZ), regardless of its internal tick rate. */
    private static final double TICKS_PER_SECOND = 100;

    /** The CPU time of the servers, of this program, and of the whole machine, which includes both. */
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

    /** User and system time: fields 14 and 15. Parsing starts after the name, which may contain spaces. */
    static double processSeconds(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND;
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
