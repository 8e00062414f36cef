package io.holdfast.life;

import io.holdfast.life.Action.Kind;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The members, settings and active faults that result from a sequence of actions. */
final class ClusterModel {

    static final List<String> ZONES = List.of("a", "b", "c");
    static final String VOTERS = "cluster.voters";

    record Member(String role, String zone, boolean isFounder) {}

    /** Properties of all nodes, without the prefix {@code holdfast.}. */
    final Map<String, String> settings = new TreeMap<>(Map.of(VOTERS, "3"));

    final Map<String, Member> members = new TreeMap<>();

    /** The nodes that are not expected to work, each with the cause. */
    final Map<String, Kind> faults = new TreeMap<>();

    /** The nodes whose faults are permanent. */
    final Set<String> abandoned = new TreeSet<>();

    /** The nodes that run the latest release instead of this build. */
    final Set<String> released = new TreeSet<>();

    final Set<String> copiedDisks = new TreeSet<>();
    boolean issuerStopped;
    boolean redisStopped;
    boolean idle;
    boolean hasChangedMembers;
    private int namesUsed;

    void apply(Action action) {
        var target = action.target();
        switch (action.kind()) {
            case SET -> settings.put(target, action.arguments().getLast());
            case FOUND, RESTORE ->
                found(Integer.parseInt(target), action.arguments().contains("release"));
            case ADD -> {
                hasChangedMembers = true;
                add(target, action.arguments().getLast(), false);
            }
            case REMOVE -> {
                hasChangedMembers = true;
                members.remove(target);
                abandoned.remove(target);
                faults.remove(target);
            }
            case UPGRADE -> released.remove(target);
            case RESTART, KILL, PAUSE, REPLACE_DISK, ROLL_BACK, ALTER_LOG, BLOCK_IN, BLOCK_OUT ->
                faults.put(target, action.kind());
            case LOSE_ZONE -> inZone(target).forEach(node -> faults.put(node, Kind.KILL));
            case MISS_LOG, REUSE_ADDRESS -> faults.put(target, Kind.KILL);
            case KEEP_ONLY -> {
                nodes().forEach(node -> faults.put(node, Kind.KILL));
                action.arguments().forEach(faults::remove);
            }
            case COPY_DISK -> copiedDisks.add(target);
            case STOP_ISSUER -> issuerStopped = true;
            case STOP_REDIS -> redisStopped = true;
            case ABANDON -> {
                if (!faults.containsKey(target)) {
                    throw new IllegalArgumentException(action + " needs a fault: first kill, pause or block " + target);
                }
                abandoned.add(target);
            }
            case REPAIR -> {
                faults.remove(target);
                abandoned.remove(target);
            }
            case HEAL -> {
                faults.keySet().retainAll(abandoned);
                issuerStopped = false;
                redisStopped = false;
            }
            case IDLE, BUSY -> idle = action.kind() == Kind.IDLE;
            case SKEW_CLOCK,
                    MOVE,
                    BLOCK_HTTP,
                    NAMESAKE,
                    START_COPY,
                    USE_TOLERANCE,
                    ROTATE_KEY,
                    ROTATE_TOKEN,
                    ROTATE_CERTIFICATES,
                    BACK_UP,
                    AWAIT_REFUSAL,
                    WAIT -> {}
        }
    }

    private void found(int nodes, boolean withRelease) {
        members.clear();
        faults.clear();
        abandoned.clear();
        copiedDisks.clear();
        released.clear();
        hasChangedMembers = false;
        namesUsed = 0;
        while (namesUsed < nodes) {
            add(nextName(), "auto", true);
        }
        if (withRelease) {
            released.addAll(members.keySet());
        }
    }

    private void add(String node, String role, boolean isFounder) {
        var smallest = Collections.min(
                ZONES,
                Comparator.comparingLong(zone ->
                        inZone(zone).stream().filter(storageNodes()::contains).count()));
        members.put(node, new Member(role, smallest, isFounder));
        namesUsed++;
    }

    String nextName() {
        return "n" + (namesUsed + 1);
    }

    int votersMax() {
        return Integer.parseInt(settings.get(VOTERS));
    }

    List<String> nodes() {
        return List.copyOf(members.keySet());
    }

    List<String> nodes(Predicate<String> filter) {
        return members.keySet().stream().filter(filter).toList();
    }

    List<String> intactNodes() {
        return nodes(node -> !faults.containsKey(node));
    }

    boolean hasBlockedLinks(String node) {
        return faults.containsKey(node) && faults.get(node).blocksLink();
    }

    /** The nodes that can have replicas. */
    List<String> storageNodes() {
        return nodes(node -> !members.get(node).role().equals("edge"));
    }

    List<String> inZone(String zone) {
        return nodes(node -> members.get(node).zone().equals(zone));
    }
}
