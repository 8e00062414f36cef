package io.holdfast.raft.membership;

import io.holdfast.cluster.TrustLevel;
import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.core.Stamp;
import io.holdfast.nodes.NodeCommand;
import io.holdfast.nodes.NodeCommand.Enlist;
import io.holdfast.nodes.NodeCommand.Locate;
import io.holdfast.nodes.NodeMachine;
import io.holdfast.nodes.NodeRecord.Status;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.group.RegistryView;
import io.holdfast.raft.group.ReplicationWatchdog;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.plan.LedGroup;
import io.holdfast.raft.plan.MembershipView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/** The true state of a simulated cluster: the real node registry, and a model of elections and admissions. */
final class MembershipModel {

    /** One node with one disk. */
    static final class Host {
        final String name;
        final String peer;
        boolean isUp = true;
        long downSinceMillis;
        long firstDownMillis = Long.MAX_VALUE;

        Host(String peer) {
            this.name = PeerDirectory.nodeOf(peer);
            this.peer = peer;
        }

        @Override
        public String toString() {
            return isUp ? peer : peer + "(down)";
        }
    }

    /** One Raft group. */
    static final class Group {
        final int number;
        final List<Host> members = new ArrayList<>();
        final Set<Host> lagging = new HashSet<>();
        final Map<Host, TrustLevel> doubted = new HashMap<>();
        Host leader;

        Group(int number) {
            this.number = number;
        }

        TrustLevel trustOf(Host host) {
            return doubted.getOrDefault(host, TrustLevel.TRUSTED);
        }

        boolean mayLead(Host host) {
            return host.isUp && trustOf(host).permits(Duty.LEAD);
        }

        boolean hasMajority() {
            int up = 0;
            for (var member : members) {
                up += member.isUp ? 1 : 0;
            }
            return 2 * up > members.size();
        }

        Host member(String peer) {
            return members.get(peers().indexOf(peer));
        }

        List<String> peers() {
            var peers = new ArrayList<String>();
            members.forEach(member -> peers.add(member.peer));
            return peers;
        }

        @Override
        public String toString() {
            return "group " + number + " " + members + " led by " + leader;
        }
    }

    final SplittableRandom random;
    final MembershipView.Settings settings;
    final int replicas;
    final boolean hasLabels;
    final List<Host> hosts = new ArrayList<>();
    final Group coordination = new Group(LedGroup.COORDINATION);
    final List<Group> groups = new ArrayList<>(List.of(coordination));
    final List<Group> dataGroups = new ArrayList<>();
    long nowMillis;
    boolean hasFaults = true;
    int actions;

    private final NodeMachine machine = new NodeMachine();
    private final List<Object[]> trace = new ArrayList<>();
    private long sequence;

    MembershipModel(long seed) {
        random = new SplittableRandom(seed);
        settings = new MembershipView.Settings(oneIn(5) ? 5 : 3, oneIn(3) ? 0 : 10_000);
        replicas = oneIn(5) ? random.nextInt(1, 3) : 3;
        hasLabels = oneIn(4);
        for (int count = pick(List.of(1, 1, 2, 2, 3)); dataGroups.size() < count; ) {
            dataGroups.add(new Group(dataGroups.size()));
        }
        groups.addAll(dataGroups);
        while (hosts.size() < settings.voters()) {
            register("n" + (hosts.size() + 1), NodeRole.AUTO);
        }
        groups.forEach(group -> group.members.addAll(hosts));
        for (int more = random.nextInt(3); more > 0; more--) {
            addNode();
        }
    }

    boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    /** Decides whether a step fails or is delayed. */
    boolean isDisturbed() {
        return hasFaults && oneIn(5);
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    Group group(int number) {
        return groups.get(1 + number);
    }

    RegistryView registry() {
        return RegistryView.of(machine, coordination.peers(), replicas);
    }

    boolean isRemoving() {
        return machine.retiring() != null;
    }

    boolean isActive(Host host) {
        var row = machine.find(host.name);
        return !row.isLeaving() && row.peer().equals(host.peer);
    }

    void apply(NodeCommand command) {
        note(command);
        machine.apply(new Stamp(++sequence, sequence), command);
    }

    /** Registers a new node, or a removed one with an empty disk. */
    void addNode() {
        var earlier = pick(hosts);
        boolean returns = machine.find(earlier.name).standing() == Status.REMOVED
                && groups.stream().noneMatch(group -> group.members.contains(earlier));
        if (returns) {
            hosts.remove(earlier);
        }
        var name = returns ? earlier.name : "n" + (hosts.size() + 1);
        register(name + "." + sequence, pick(List.of(NodeRole.AUTO, NodeRole.DATA, NodeRole.DATA, NodeRole.EDGE)));
    }

    private void register(String peer, NodeRole role) {
        var host = new Host(peer);
        hosts.add(host);
        apply(new Enlist(host.name, peer, "host:1", "http://host", "http://host"));
        apply(
                hasLabels
                        ? new Locate(host.name, pick(List.of("a", "b")), pick(List.of("east", "west")), role)
                        : new Locate(host.name, "", "", role));
    }

    /** Stops a node, and lets its leaders notice: no rule can take an undetected failure into account. */
    void crash(Host host) {
        if (host.isUp) {
            note("crash", host.peer);
            host.isUp = false;
            host.downSinceMillis = nowMillis;
            host.firstDownMillis = Math.min(host.firstDownMillis, nowMillis);
            nowMillis += ReplicationWatchdog.CONTACT_MILLIS_MAX;
            groups.forEach(this::elect);
        }
    }

    /** Lets time pass, during which groups elect leaders and admit nodes, and members catch up. */
    void advance(long millis) {
        nowMillis += millis;
        var registry = registry();
        var dataPeers = registry.dataPeers();
        for (var group : groups) {
            elect(group);
            if (group.leader == null || isDisturbed()) {
                continue;
            }
            group.lagging.removeIf(host -> host.isUp);
            for (var host : hosts) {
                if (host.isUp && !group.members.contains(host) && admits(group, host, registry, dataPeers)) {
                    note("admit", host.peer, group.number);
                    group.members.add(host);
                    if (isDisturbed()) {
                        group.lagging.add(host);
                    }
                }
            }
        }
    }

    void elect(Group group) {
        if (!group.hasMajority()) {
            group.leader = null;
        } else if (group.leader == null || !group.mayLead(group.leader)) {
            var candidates = group.members.stream().filter(group::mayLead).toList();
            lead(group, candidates.isEmpty() ? null : pick(candidates));
        }
    }

    void lead(Group group, Host leader) {
        note("leader", leader == null ? "none" : leader.peer, group.number);
        group.leader = leader;
        group.lagging.remove(leader);
    }

    /** The conditions of {@link MembershipChanges}. */
    private boolean admits(Group group, Host host, RegistryView registry, List<String> dataPeers) {
        if (!isActive(host)) {
            return false;
        }
        if (group == coordination) {
            return group.members.size() < settings.voters()
                    && !isRemoving()
                    && registry.roleOf(host.name) != NodeRole.EDGE;
        }
        var assigned = registry.assignedNodes(group.number);
        if (assigned == null) {
            return dataPeers.contains(host.peer) && dataPeers.size() <= replicas;
        }
        return dataPeers.contains(host.peer)
                && assigned.contains(host.name)
                && group.members.stream()
                        .noneMatch(member -> !member.isUp && assigned.contains(member.name) && isActive(member));
    }

    /** Records an event, whose parts must be immutable. */
    void note(Object... event) {
        trace.add(event);
    }

    /** Fails with the whole history unless the condition holds. */
    void require(boolean condition, String violation) {
        if (!condition) {
            throw new AssertionError(violation + "\n" + this);
        }
    }

    @Override
    public String toString() {
        return trace.stream().map(Arrays::toString).collect(Collectors.joining("\n")) + "\n" + settings + " replicas="
                + replicas + " " + groups;
    }
}
