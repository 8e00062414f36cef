package io.holdfast.raft.plan;

import io.holdfast.cluster.PeerState;
import io.holdfast.cluster.TrustLevel;
import io.holdfast.nodes.Topology;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.RegistryView;
import io.holdfast.raft.peer.LinkReport;
import io.holdfast.raft.peer.PeerResponse.Led;
import io.holdfast.raft.plan.LinkMatrix.Link;
import io.holdfast.raft.plan.MembershipAction.Transfer;
import io.holdfast.raft.plan.MembershipView.KnownMembers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs the real planner and reachability rule on each node, in rounds of a second, against a model of Raft in which a
 * node can lead if it can connect to a majority. All nodes are members of all groups.
 */
final class LinkedCluster {

    private static final int DATA_GROUPS = 3;

    final List<String> nodes;
    final Set<String> declining = new HashSet<>();
    final Set<String> impaired = new HashSet<>();

    private final Random random;
    private final Map<Integer, String> leaders = new TreeMap<>();
    private final Map<String, Reachability> reachability = new HashMap<>();
    private final Map<String, MembershipTimers> timers = new HashMap<>();
    private Set<Link> blocked = Set.of();
    private long nowMillis;
    private int transfers;

    /** Starts with random leaders. */
    LinkedCluster(int size, Random random) {
        this.random = random;
        this.nodes = IntStream.rangeClosed(1, size).mapToObj(i -> "n" + i).toList();
        nodes.forEach(node -> reachability.put(node, Reachability.UNRESTRICTED));
        for (int group = LedGroup.COORDINATION; group < DATA_GROUPS; group++) {
            leaders.put(group, nodes.get(random.nextInt(size)));
        }
    }

    String coordinationLeader() {
        return leaders.get(LedGroup.COORDINATION);
    }

    List<Link> links() {
        return nodes.stream()
                .flatMap(from -> nodes.stream().filter(to -> !to.equals(from)).map(to -> new Link(from, to)))
                .toList();
    }

    void block(Set<Link> links) {
        blocked = Set.copyOf(links);
    }

    /** Returns the number of leadership transfers. */
    int run(int rounds) {
        int before = transfers;
        for (int round = 0; round < rounds; round++) {
            nowMillis += 1_000;
            nodes.forEach(node -> reachability.compute(
                    node, (_, known) -> known.next(reportsAt(node)).withImpaired(impaired)));
            List.copyOf(leaders.keySet()).forEach(this::lead);
        }
        return transfers - before;
    }

    private void lead(int group) {
        var leader = leaders.get(group);
        if (!canLead(leader)) {
            var candidates = nodes.stream().filter(this::canLead).toList();
            if (!candidates.isEmpty()) {
                leaders.put(group, candidates.get(random.nextInt(candidates.size())));
            }
            return;
        }
        var view = viewAt(leader);
        var led = led(group, leader);
        var key = leader + "/" + group;
        var observed = timers.getOrDefault(key, MembershipTimers.INITIAL).observe(view, led);
        timers.put(key, observed);
        if (MembershipPlanner.next(view, led, observed).orElse(null) instanceof Transfer transfer) {
            var peer = transfer.peer();
            boolean succeeds = reaches(leader, peer) && canLead(peer);
            timers.put(
                    key,
                    succeeds ? observed.afterTransfer(peer, nowMillis) : observed.afterFailedTransfer(peer, nowMillis));
            leaders.put(group, succeeds ? peer : leader);
            transfers++;
        }
    }

    private MembershipView viewAt(String node) {
        var states = nodes.stream()
                .collect(Collectors.toMap(
                        other -> other, other -> reaches(node, other) ? PeerState.ALIVE : PeerState.FAILED));
        return new MembershipView(
                new MembershipView.Settings(nodes.size(), 0),
                new RegistryView(List.of(), List.of(), Topology.EMPTY, nodes, nodes.size()),
                Collections.nCopies(DATA_GROUPS, new KnownMembers(nodes, nodes, node)),
                states,
                reachability.get(node),
                nowMillis);
    }

    private LedGroup led(int group, String leader) {
        var peers = nodes.stream()
                .map(node -> new LedGroup.Peer(node, reaches(leader, node) ? 0 : 60_000, 1, TrustLevel.TRUSTED))
                .toList();
        return new LedGroup(group, leader, 1, peers, List.of());
    }

    /** A greeting carries reports both ways, so a node has those of all nodes that any path joins it to. */
    private List<LinkReport> reportsAt(String node) {
        var heard = new ArrayList<>(List.of(node));
        for (int i = 0; i < heard.size(); i++) {
            var one = heard.get(i);
            nodes.stream()
                    .filter(other -> !heard.contains(other) && (reaches(one, other) || reaches(other, one)))
                    .toList()
                    .forEach(heard::add);
        }
        return heard.stream().map(this::reportOf).toList();
    }

    private LinkReport reportOf(String node) {
        var led = leaders.entrySet().stream()
                .filter(leader -> leader.getValue().equals(node) && canLead(node))
                .map(leader -> new Led(nameOf(leader.getKey()), 1, nodes))
                .toList();
        var unreached = nodes.stream().filter(other -> !reaches(node, other)).toList();
        return new LinkReport(node, 0, unreached, led, declining.contains(node), null);
    }

    private static String nameOf(int group) {
        return group == LedGroup.COORDINATION ? LocalGroups.COORDINATION : LocalGroups.dataGroup(group);
    }

    private boolean reaches(String from, String to) {
        return !blocked.contains(new Link(from, to));
    }

    private boolean canLead(String node) {
        return 2 * nodes.stream().filter(other -> reaches(node, other)).count() > nodes.size();
    }

    /** The nodes that are connected with this one in both directions, including itself. */
    List<String> partnersOf(String node) {
        return nodes.stream()
                .filter(other -> reaches(node, other) && reaches(other, node))
                .toList();
    }

    Set<String> leaders() {
        return Set.copyOf(leaders.values());
    }

    /** The nodes through which every group works. */
    List<String> serving() {
        return nodes.stream()
                .filter(node -> leaders().stream().allMatch(this::canLead)
                        && partnersOf(node).containsAll(leaders()))
                .toList();
    }

    /** The nodes that know of a leader of the coordination group, and do not find themselves isolated. */
    List<String> ready() {
        return nodes.stream().filter(this::isReady).toList();
    }

    private boolean isReady(String node) {
        var claims = reportsAt(node).stream().collect(Collectors.toMap(LinkReport::node, LinkReport::led));
        var matrix = reachability.get(node).current();
        var coordinator = leaders.get(LedGroup.COORDINATION);
        return canLead(coordinator)
                && reaches(coordinator, node)
                && !matrix.isIsolated(node, matrix.workingLeaders(claims));
    }

    @Override
    public String toString() {
        return "blocked " + blocked + ", leaders " + leaders;
    }
}
