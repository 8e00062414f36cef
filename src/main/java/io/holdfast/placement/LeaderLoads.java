package io.holdfast.placement;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Averages the request rates of the groups over five minutes, and then proposes at most one change of leader. A move
 * must relieve an overloaded node by a clear margin, so noise in the rates never reverses it. Not thread-safe.
 */
public final class LeaderLoads {

    public static final long WINDOW_MILLIS = 300_000;

    /** A node is overloaded above this multiple of the mean load. */
    private static final double OVERLOAD = 1.25;

    /** After a move, both nodes must be below this fraction of the overloaded node's load. */
    private static final double RELIEF = 0.9;

    /** A node with fewer requests per second is never overloaded. */
    private static final double RATE_MIN = 100;

    /** A group's leader, and the nodes that may take over. */
    public record Leadership(String leader, List<String> candidates) {}

    /** The proposal that a node should lead the group at this index. */
    public record Move(int group, String node) {}

    private List<Leadership> groups = List.of();
    private double[] sums = {};
    private int samples;
    private long startMillis;

    /** Discards the samples; the next one starts a new window. */
    public void reset() {
        samples = 0;
    }

    /**
     * Adds a sample. A change of leaders or candidates starts a new window.
     *
     * @param rates the requests per second of each group
     * @return a move, if this sample completes a window and one is worthwhile; otherwise null
     */
    public @Nullable Move sample(List<Leadership> current, List<Double> rates, long nowMillis) {
        if (samples == 0 || !current.equals(groups)) {
            groups = List.copyOf(current);
            sums = new double[groups.size()];
            samples = 0;
            startMillis = nowMillis;
        }
        Arrays.setAll(sums, group -> sums[group] + rates.get(group));
        samples++;
        if (nowMillis - startMillis < WINDOW_MILLIS) {
            return null;
        }
        var move = bestMove();
        reset();
        return move;
    }

    private @Nullable Move bestMove() {
        var loads = new TreeMap<String, Double>();
        for (int group = 0; group < groups.size(); group++) {
            loads.merge(groups.get(group).leader(), rate(group), Double::sum);
            groups.get(group).candidates().forEach(node -> loads.putIfAbsent(node, 0.0));
        }
        double mean = Arrays.stream(sums).sum() / samples / loads.size();
        return loads.entrySet().stream()
                .filter(load -> load.getValue() > Math.max(RATE_MIN, OVERLOAD * mean))
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .map(load -> relieve(load.getKey(), load.getValue(), loads))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** The move that leaves the lowest load on the busier of its two nodes; null if none is worthwhile. */
    private @Nullable Move relieve(String node, double load, Map<String, Double> loads) {
        Move best = null;
        double lowest = RELIEF * load;
        for (int group = 0; group < groups.size(); group++) {
            if (!groups.get(group).leader().equals(node)) {
                continue;
            }
            for (var candidate : groups.get(group).candidates()) {
                double peak = Math.max(load - rate(group), loads.getOrDefault(candidate, 0.0) + rate(group));
                if (peak < lowest) {
                    lowest = peak;
                    best = new Move(group, candidate);
                }
            }
        }
        return best;
    }

    private double rate(int group) {
        return sums[group] / samples;
    }
}
