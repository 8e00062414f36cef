package io.holdfast.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Computes a new assignment of groups to nodes from the current one, moving few replicas. Each group is spread over
 * regions, then over zones; as far as that allows, the number of groups on each node differs by at most one. Ties are
 * decided by the scores of rendezvous hashing, so that the same input always gives the same result.
 *
 * <p>{@link Placement} needs only the names of the nodes, but balances less evenly. This class starts from the stored
 * assignment, because moving a replica is expensive.
 */
final class BalancedReplicas {

    private final Map<String, Integer> loads = new TreeMap<>();
    private final List<TreeSet<String>> seats = new ArrayList<>();
    private final int copies;
    private final FailureDomains domains;

    private BalancedReplicas(Collection<String> names, int copies, FailureDomains domains) {
        this.domains = domains;
        names.forEach(name -> loads.put(name, 0));
        this.copies = Math.min(copies, loads.size());
    }

    /**
     * @param before the current nodes of each group; those that are not in {@code names} any more are replaced
     * @return the new nodes of each group, by name
     */
    static List<List<String>> of(
            List<? extends Collection<String>> before, Collection<String> names, int copies, FailureDomains domains) {
        var balancedReplicas = new BalancedReplicas(names, copies, domains);
        before.forEach(balancedReplicas::keep);
        balancedReplicas.thinOut();
        balancedReplicas.fill();
        balancedReplicas.spread();
        balancedReplicas.even();
        return balancedReplicas.seats.stream().map(List::copyOf).toList();
    }

    private void keep(Collection<String> had) {
        var kept = new TreeSet<>(had);
        kept.retainAll(loads.keySet());
        kept.forEach(node -> loads.merge(node, 1, Integer::sum));
        seats.add(kept);
    }

    /** Removes surplus replicas of a group, from the most crowded domains and the most loaded nodes first. */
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

    /** Replaces members of each group for as long as that spreads it better. */
    private void spread() {
        for (int group = 0; group < seats.size(); group++) {
            boolean hasMoved = true;
            while (hasMoved) {
                hasMoved = spreadOne(group);
            }
        }
    }

    private boolean spreadOne(int group) {
        var members = seats.get(group);
        for (var from : members.stream().sorted(inTurn(group).reversed()).toList()) {
            drop(group, from);
            var to = first(group, without(members));
            boolean isBetter = domains.cost(to, members) < domains.cost(from, members);
            take(group, isBetter ? to : from);
            if (isBetter) {
                return true;
            }
        }
        return false;
    }

    /** Moves replicas from the most loaded nodes to the least loaded ones, without spreading any group worse. */
    private void even() {
        boolean hasMoved = true;
        while (hasMoved) {
            hasMoved = evenOne();
        }
    }

    private boolean evenOne() {
        var byLoad = Comparator.comparingInt(this::load);
        var targets = loads.keySet().stream().sorted(byLoad).toList();
        for (var from : loads.keySet().stream().sorted(byLoad.reversed()).toList()) {
            for (var to : targets) {
                if (load(from) - load(to) <= 1) {
                    break;
                }
                if (move(from, to)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Moves one replica between the nodes; false if no group allows it. */
    private boolean move(String from, String to) {
        int wanted = -1;
        for (int group = 0; group < seats.size(); group++) {
            if (mayMove(seats.get(group), from, to)
                    && (wanted < 0 || Placement.score(group, to) > Placement.score(wanted, to))) {
                wanted = group;
            }
        }
        if (wanted < 0) {
            return false;
        }
        drop(wanted, from);
        take(wanted, to);
        return true;
    }

    private boolean mayMove(Collection<String> members, String from, String to) {
        if (!members.contains(from) || members.contains(to)) {
            return false;
        }
        var others = members.stream().filter(node -> !node.equals(from)).toList();
        return domains.cost(to, others) <= domains.cost(from, others);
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
     * Orders nodes for the group, the best first: by failure domain, then by load, then by score.
     */
    private Comparator<String> inTurn(int group) {
        return Comparator.<String>comparingInt(node -> domains.cost(node, seats.get(group)))
                .thenComparingInt(this::load)
                .thenComparing(Comparator.<String>comparingLong(node -> Placement.score(group, node))
                        .reversed())
                .thenComparing(Comparator.naturalOrder());
    }
}
