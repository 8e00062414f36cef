package io.holdfast.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Computes a new assignment of groups to nodes from the current one, with as few moved replicas as possible, so that
 * the number of groups on each node differs by at most one. Ties are decided by the scores of rendezvous hashing, so
 * that the same input always gives the same result.
 *
 * <p>{@link Placement} needs only the names of the nodes, but balances less evenly. This class starts from the stored
 * assignment, because moving a replica is expensive.
 */
final class BalancedReplicas {

    private final Map<String, Integer> loads = new TreeMap<>();
    private final List<TreeSet<String>> seats = new ArrayList<>();
    private final int copies;

    private BalancedReplicas(Collection<String> names, int copies) {
        names.forEach(name -> loads.put(name, 0));
        this.copies = Math.min(copies, loads.size());
    }

    /**
     * @param before the current nodes of each group; those that are not in {@code names} any more are replaced
     * @return the new nodes of each group, by name
     */
    static List<List<String>> of(List<? extends Collection<String>> before, Collection<String> names, int copies) {
        var balancedReplicas = new BalancedReplicas(names, copies);
        before.forEach(balancedReplicas::keep);
        balancedReplicas.thinOut();
        balancedReplicas.fill();
        balancedReplicas.even();
        return balancedReplicas.seats.stream().map(List::copyOf).toList();
    }

    private void keep(Collection<String> had) {
        var kept = new TreeSet<>(had);
        kept.retainAll(loads.keySet());
        kept.forEach(node -> loads.merge(node, 1, Integer::sum));
        seats.add(kept);
    }

    /** Removes surplus replicas of a group, from the most loaded nodes first. */
    private void thinOut() {
        for (int group = 0; group < seats.size(); group++) {
            while (seats.get(group).size() > copies) {
                drop(group, last(group, seats.get(group)));
            }
        }
    }

    private void fill() {
        for (int group = 0; group < seats.size(); group++) {
            while (seats.get(group).size() < copies) {
                take(group, first(group, without(seats.get(group))));
            }
        }
    }

    /**
     * Moves groups from the most loaded node to the least loaded one until the loads are even. The former has more
     * groups, so it always has one that the latter lacks.
     */
    private void even() {
        while (true) {
            var fewest = loads.keySet().stream().min(Comparator.comparingInt(this::load));
            var most = loads.keySet().stream().max(Comparator.comparingInt(this::load));
            if (fewest.isEmpty() || most.isEmpty() || load(most.get()) - load(fewest.get()) <= 1) {
                return;
            }
            move(most.get(), fewest.get());
        }
    }

    private void move(String from, String to) {
        int wanted = -1;
        for (int group = 0; group < seats.size(); group++) {
            var had = seats.get(group);
            boolean may = had.contains(from) && !had.contains(to);
            if (may && (wanted < 0 || Placement.score(group, to) > Placement.score(wanted, to))) {
                wanted = group;
            }
        }
        drop(wanted, from);
        take(wanted, to);
    }

    private int load(String node) {
        return loads.getOrDefault(node, 0);
    }

    private void drop(int group, String node) {
        seats.get(group).remove(node);
        loads.merge(node, -1, Integer::sum);
    }

    private void take(int group, String node) {
        seats.get(group).add(node);
        loads.merge(node, 1, Integer::sum);
    }

    private List<String> without(Collection<String> taken) {
        return loads.keySet().stream().filter(node -> !taken.contains(node)).toList();
    }

    private String first(int group, Collection<String> among) {
        return among.stream().min(inTurn(group)).orElseThrow();
    }

    private String last(int group, Collection<String> among) {
        return among.stream().max(inTurn(group)).orElseThrow();
    }

    /**
     * Orders nodes by load, the lowest first, and nodes of equal load by their score for the group, the highest first.
     */
    private Comparator<String> inTurn(int group) {
        return Comparator.comparingInt(this::load)
                .thenComparing(Comparator.<String>comparingLong(node -> Placement.score(group, node))
                        .reversed())
                .thenComparing(Comparator.naturalOrder());
    }
}
