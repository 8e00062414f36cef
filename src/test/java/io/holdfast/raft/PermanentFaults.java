package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.MembershipState;
import io.holdfast.nodes.NodeCommand.Cause;
import io.holdfast.nodes.NodeCommand.Retire;
import io.holdfast.nodes.NodeResult;
import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The end of an {@link AvailabilityHistory} in liveness mode. The nodes outside a connected majority are dead, or have
 * blocked links, and never recover. The majority must serve, finish a removal, and replace them.
 */
final class PermanentFaults {

    /** Long enough that a busy machine does not get a running node replaced. */
    private static final Duration REPLACE_AFTER = Duration.ofSeconds(8);

    /** What becomes of the nodes outside the majority. */
    private enum Remedy {
        REMOVAL,
        EMPTY_DISK,
        SPARE
    }

    private final LocalCluster cluster;
    private final CountedWrites writes;
    private final SplittableRandom random;
    private final Consumer<String> events;
    private final int founded;
    private final Remedy remedy;
    private final List<String> inside = new ArrayList<>();
    private final List<String> outside = new ArrayList<>();
    private int named;

    /** Configures the cluster, so it must be called before any node starts. */
    PermanentFaults(
            LocalCluster cluster, int nodes, CountedWrites writes, SplittableRandom random, Consumer<String> events) {
        this.cluster = cluster;
        this.founded = nodes;
        this.named = nodes;
        this.writes = writes;
        this.random = random;
        this.events = events;
        this.remedy = Remedy.values()[random.nextInt(Remedy.values().length)];
        if (remedy == Remedy.SPARE || random.nextBoolean()) {
            cluster.voters(nodes, remedy == Remedy.SPARE ? REPLACE_AFTER : Duration.ZERO);
        }
    }

    /**
     * Impairs the nodes outside the majority, and requires the majority to serve.
     *
     * @param majority running nodes
     * @param groups the groups that have a majority among them
     */
    void begin(List<String> majority, List<String> others, List<Integer> groups) {
        inside.addAll(majority);
        outside.addAll(others);
        for (var node : outside) {
            if (isRunning(node) && random.nextInt(3) > 0) {
                blockLinks(node);
            } else {
                events.accept("dead " + node);
                crash(node);
            }
        }
        assertServes(groups);
    }

    /** Blocks some links to or from the majority, and all to the other outside nodes, lest they form a second one. */
    private void blockLinks(String node) {
        var filter = random.nextInt(3) == 0 ? PeerLinks.Filter.REJECT : PeerLinks.Filter.DROP;
        int pattern = random.nextInt(1, 1 << (2 * inside.size()));
        var links = new ArrayList<List<String>>();
        for (var other : inside) {
            for (var link : List.of(List.of(node, other), List.of(other, node))) {
                if ((pattern & 1) == 1) {
                    links.add(link);
                }
                pattern >>= 1;
            }
        }
        events.accept(filter + " "
                + links.stream().map(link -> String.join("->", link)).toList());
        outside.stream().filter(other -> !other.equals(node)).forEach(other -> links.add(List.of(node, other)));
        links.forEach(link -> cluster.block(link.getFirst(), link.getLast(), filter));
    }

    /** Sometimes removes a node of the majority, and then replaces the others. Every group must have a majority. */
    void changeMembership() throws IOException {
        var leaving = random.nextBoolean() ? inside.remove(random.nextInt(inside.size())) : null;
        cluster.joinThrough(inside);
        if (leaving != null) {
            removeInsideNode(leaving);
        }
        events.accept(remedy + " " + outside);
        switch (remedy) {
            case REMOVAL -> removeOutsideNodes();
            case EMPTY_DISK -> {
                while (!outside.isEmpty()) {
                    replaceDisk();
                }
            }
            case SPARE -> {
                outside.forEach(this::crash);
                while (inside.size() < founded) {
                    join();
                }
            }
        }
        awaitOnlyInsideMembers();
        assertServes(AvailabilityHistory.GROUPS);
    }

    private void removeInsideNode(String leaving) throws IOException {
        // The removal may give the majority to running nodes outside, so those that are to be stopped stop before it.
        if (outside.size() > 1 || remedy == Remedy.EMPTY_DISK) {
            outside.forEach(this::crash);
        }
        retire(leaving);
        if (2 * inside.size() < founded) {
            supplyNode();
        }
        awaitRemoved(leaving);
        crash(leaving);
        awaitMembers(
                "no majority on " + inside,
                members -> 2 * members.stream().filter(inside::contains).count() > members.size());
        cluster.awaitEndOfMemberChanges(inside);
    }

    /** Provides the member without which the majority would depend on the leaving node. */
    private void supplyNode() throws IOException {
        if (remedy == Remedy.EMPTY_DISK) {
            replaceDisk();
        } else {
            join();
        }
    }

    private void join() {
        var node = "n" + ++named;
        events.accept("adding " + node);
        cluster.join(node);
        inside.add(node);
    }

    private void replaceDisk() throws IOException {
        var node = outside.removeFirst();
        events.accept("emptying " + node);
        crash(node);
        cluster.wipe(node);
        cluster.heal(node);
        cluster.restart(node);
        inside.add(node);
    }

    private void removeOutsideNodes() {
        for (var node : outside) {
            retire(node);
            awaitRemoved(node);
            crash(node);
        }
    }

    private void retire(String node) {
        events.accept("removing " + node);
        assertThat(cluster.submit(new Retire(node, Cause.REQUESTED))).isInstanceOf(NodeResult.Retiring.class);
    }

    private void awaitRemoved(String node) {
        Eventually.until(
                AvailabilityHistory.POLL_INTERVAL,
                () -> cluster.standing(node) == MembershipState.REMOVED,
                () -> "the removal of " + node + " does not finish: "
                        + cluster.leader().view());
    }

    private void awaitOnlyInsideMembers() {
        awaitMembers(
                "the groups are not on " + inside,
                members -> inside.containsAll(members) && members.size() >= Math.min(3, inside.size()));
        inside.forEach(cluster::awaitReady);
        Eventually.until(
                () -> inside.stream().allMatch(node -> cluster.standing(node) == MembershipState.VOTER),
                () -> "not all of " + inside + " vote: " + cluster.leader().view());
    }

    /** Waits until the condition holds for the members of each group, according to every node of the majority. */
    private void awaitMembers(String failure, Predicate<List<String>> condition) {
        Eventually.until(
                AvailabilityHistory.POLL_INTERVAL,
                () -> inside.stream()
                        .flatMap(node -> cluster.node(node).view().members().values().stream())
                        .allMatch(condition),
                () -> failure + ": " + cluster.leader().view());
    }

    private void assertServes(List<Integer> groups) {
        for (var node : inside) {
            groups.forEach(group -> writes.assertServes(node, group));
            assertThat(cluster.exitCode(node)).as("exit code of %s", node).isNull();
        }
    }

    private void crash(String node) {
        if (isRunning(node)) {
            cluster.crash(List.of(node));
        }
    }

    private boolean isRunning(String node) {
        return cluster.running().contains(node);
    }
}
