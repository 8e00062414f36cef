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
import io.holdfast.raft.membership.SimulatedLinks.Link;
import io.holdfast.raft.plan.AdmissionRules;
import io.holdfast.raft.plan.LedGroup;
import io.holdfast.raft.plan.LedGroup.Peer;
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

/** The true state of a simulated cluster: the real node registry and admission rules, and a model of Raft. */
final class MembershipModel {

    /** One node with one disk. */
    static final class Host {
        final String name;
        final String peer;
        final Locate location;
        boolean isUp = true;
        long downSinceMillis;
        long firstDownMillis = Long.MAX_VALUE;

        Host(String peer, Locate location) {
            this.name = location.node();
            this.peer = peer;
            this.location = location;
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
        long electedMillis;

        Group(int number) {
            this.number = number;
        }

        TrustLevel trustOf(Host host) {
            return doubted.getOrDefault(host, TrustLevel.TRUSTED);
        }

        boolean mayLead(Host host) {
            return host.isUp && trustOf(host).permits(Duty.LEAD);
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

    private static final long COMMIT_INDEX = 1_000;
    private static final long ELECTION_TIMEOUT_MILLIS = 1_000;

    final SplittableRandom random;
    final MembershipView.Settings settings;
    final int replicas;
    final boolean hasLabels;
    final List<Host> hosts = new ArrayList<>();
    final Group coordination = new Group(LedGroup.COORDINATION);
    final List<Group> groups = new ArrayList<>(List.of(coordination));
    final List<Group> dataGroups = new ArrayList<>();
    final SimulatedLinks links = new SimulatedLinks();
    long nowMillis;
    boolean hasFaults = true;
    int actions;

    private final NodeMachine machine = new NodeMachine();
    private final List<Object[]> trace = new ArrayList<>();
    private long sequence;
    private int named;
    private int disks;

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
            var name = "n" + ++named;
            hosts.add(new Host(name, locate(name, NodeRole.AUTO)));
            register(hosts.getLast());
        }
        groups.forEach(group -> group.members.addAll(hosts));
        for (int more = random.nextInt(3); more > 0; more--) {
            register(addNode());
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

    boolean isRegistered(Host host) {
        var row = machine.find(host.name);
        return row != null && row.peer().equals(host.peer);
    }

    boolean isActive(Host host) {
        return isRegistered(host) && !machine.find(host.name).isLeaving();
    }

    void apply(NodeCommand command) {
        note(command);
        machine.apply(new Stamp(++sequence, sequence), command);
    }

    /** Starts a new node, or a removed one with an empty disk. */
    Host addNode() {
        var earlier = pick(hosts);
        boolean returns = isRegistered(earlier)
                && machine.find(earlier.name).standing() == Status.REMOVED
                && groups.stream().noneMatch(group -> group.members.contains(earlier));
        var role = pick(List.of(NodeRole.AUTO, NodeRole.DATA, NodeRole.DATA, NodeRole.EDGE));
        if (returns) {
            hosts.remove(earlier);
            return start(locate(earlier.name, role));
        }
        return addNode(role);
    }

    /** Starts a node with an unused name. */
    Host addNode(NodeRole role) {
        return start(locate("n" + ++named, role));
    }

    /** Starts a stopped node with an empty disk. Its groups still contain the previous peer. */
    void replaceDisk(Host host) {
        hosts.remove(host);
        start(host.location).firstDownMillis = host.firstDownMillis;
    }

    private Locate locate(String name, NodeRole role) {
        return hasLabels
                ? new Locate(name, pick(List.of("a", "b")), pick(List.of("east", "west")), role)
                : new Locate(name, "", "", role);
    }

    private Host start(Locate location) {
        var host = new Host(location.node() + "." + ++disks, location);
        note("start", host.peer, location.role());
        hosts.add(host);
        return host;
    }

    private void register(Host host) {
        apply(new Enlist(host.name, host.peer, "host:1", "http://host", "http://host"));
        apply(host.location);
        actions++;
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

    /** Blocks a link, and lets the leaders notice. */
    void block(Host from, Host to) {
        if (from != to) {
            var link = new Link(from, to);
            note("block", link.toString());
            links.block(link, nowMillis);
            to.firstDownMillis = Math.min(to.firstDownMillis, nowMillis);
            nowMillis += ReplicationWatchdog.CONTACT_MILLIS_MAX;
            groups.forEach(this::elect);
        }
    }

    /** Whether the node can connect to a majority of these members. */
    boolean reachesMajority(Host host, List<Host> members) {
        int reached = 0;
        for (var member : members) {
            reached += links.reaches(host, member) ? 1 : 0;
        }
        return 2 * reached > members.size();
    }

    /** Whether the node is connected in both directions with so many of these hosts that they form a majority. */
    boolean isConnectedWithMajority(Host host, List<Host> candidates, int groupSize) {
        return 2
                        * candidates.stream()
                                .filter(one -> links.areConnected(host, one))
                                .count()
                > groupSize;
    }

    List<Host> hostsOf(List<String> peers) {
        return hosts.stream().filter(host -> peers.contains(host.peer)).toList();
    }

    boolean canLead(Group group, Host host) {
        return group.mayLead(host) && reachesMajority(host, group.members);
    }

    /** A voter needs the leader's appends to learn of changes to the registry; any other node asks a voter. */
    boolean followsRegistry(Host host) {
        var leader = coordination.leader;
        return leader == null
                || (coordination.members.contains(host) ? links.reaches(leader, host) : canReadRegistry(host));
    }

    /** Whether the node can read the registry linearizably. */
    boolean canReadRegistry(Host host) {
        var leader = coordination.leader;
        var voters = coordination.members.contains(host) ? List.of(host) : coordination.members;
        return leader != null
                && voters.stream().anyMatch(voter -> links.reaches(host, voter) && links.areConnected(voter, leader));
    }

    /** Lets time pass, during which groups elect leaders and admit nodes, and members catch up. */
    void advance(long millis) {
        nowMillis += millis;
        links.advance(hosts, millis);
        for (var group : groups) {
            elect(group);
            if (group.leader == null || isDisturbed()) {
                continue;
            }
            group.lagging.removeIf(host -> links.reaches(group.leader, host));
            for (var host : hosts) {
                if (!group.members.contains(host) && links.areConnected(host, group.leader)) {
                    requestAdmission(group, host);
                }
            }
        }
    }

    void elect(Group group) {
        if (group.leader == null || !canLead(group, group.leader)) {
            var candidates =
                    group.members.stream().filter(host -> canLead(group, host)).toList();
            if (group.leader != null || !candidates.isEmpty()) {
                lead(group, candidates.isEmpty() ? null : pick(candidates));
            }
        }
    }

    void lead(Group group, Host leader) {
        note("leader", leader == null ? "none" : leader.peer, group.number);
        group.leader = leader;
        group.electedMillis = nowMillis;
        group.lagging.remove(leader);
    }

    /** The steps of {@link MembershipChanges#admit}, of which each request performs one. */
    private void requestAdmission(Group group, Host host) {
        var registry = registry();
        boolean asks = group == coordination
                ? isActive(host) || !isRegistered(host)
                : followsRegistry(host)
                        && registry.dataPeers().contains(host.peer)
                        && registry.isAssigned(group.number, host.name);
        if (!asks) {
            return;
        }
        if (group.members.removeIf(member -> member.name.equals(host.name))) {
            note("remove the previous peer of", host.peer, group.number);
            actions++;
        } else if (!isRegistered(host)) {
            if (AdmissionRules.registrationRefusal(registry, host.name) == null) {
                register(host);
            }
        } else if (admits(group, host, registry)) {
            note("admit", host.peer, group.number);
            actions++;
            group.members.add(host);
            if (isDisturbed()) {
                group.lagging.add(host);
            }
        }
    }

    private boolean admits(Group group, Host host, RegistryView registry) {
        return group == coordination
                ? host.location.role() != NodeRole.EDGE
                        && AdmissionRules.registrationRefusal(registry, host.name) == null
                        && AdmissionRules.hasVacancy(
                                registry, viewOf(group), links.reachability().current(), settings.voters())
                : AdmissionRules.replicaRefusal(registry, host.peer) == null;
    }

    /** The group as its leader sees it. Ratis assumes that all followers responded one timeout before the election. */
    LedGroup viewOf(Group group) {
        var peers = new ArrayList<Peer>();
        for (var host : group.members) {
            long responseMillis =
                    links.reaches(group.leader, host) ? nowMillis : links.lastResponseMillis(group.leader, host);
            boolean hasResponded = responseMillis == nowMillis || responseMillis > group.electedMillis;
            long heardMillis = Math.max(responseMillis, group.electedMillis - ELECTION_TIMEOUT_MILLIS);
            long matchIndex = group.lagging.contains(host) ? 0 : COMMIT_INDEX;
            peers.add(
                    new Peer(host.peer, nowMillis - heardMillis, hasResponded ? matchIndex : -1, group.trustOf(host)));
        }
        return new LedGroup(group.number, group.leader.name, COMMIT_INDEX, peers, List.of());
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
                + replicas + " " + groups + " " + links;
    }
}
