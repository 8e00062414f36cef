package io.holdfast.life;

import io.holdfast.life.Action.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Derives actions from a seed. Any node may crash, but a disk or clock fails only while all other replicas are intact,
 * which is the documented fault tolerance.
 */
final class ActionGenerator {

    static final int NODES_MAX = 5;

    /** The actions that end with a stable cluster without faults. */
    private static final Set<Kind> SETTLING = Set.of(Kind.HEAL, Kind.ADD, Kind.REMOVE, Kind.MOVE, Kind.RESTORE);

    /** The faults that last until they are repaired. */
    private static final Set<Kind> LASTING = Set.of(Kind.KILL, Kind.PAUSE, Kind.BLOCK_IN, Kind.BLOCK_OUT);

    private final SplittableRandom random;
    private final ClusterModel model = new ClusterModel();
    private final List<Action> actions = new ArrayList<>();

    /** The candidates for the next action, each repeated according to its weight. */
    private final List<Action> candidates = new ArrayList<>();

    private ActionGenerator(long seed) {
        random = new SplittableRandom(seed);
    }

    /** Returns the two actions that set up a cluster, followed by {@code count} random ones. */
    static List<Action> generate(long seed, int count) {
        var generator = new ActionGenerator(seed);
        generator.found();
        generator.appendRandom(count);
        return generator.actions;
    }

    /**
     * Returns up to half of {@code count} random actions, after which one node's fault becomes permanent. The others
     * are healed, and must change the membership and replace that node without its help.
     */
    static List<Action> generateForLiveness(long seed, int count) {
        var generator = new ActionGenerator(seed);
        generator.found();
        generator.appendRandom(generator.random.nextInt(count / 2 + 1));
        generator.replace(generator.abandonNode());
        return generator.actions;
    }

    private void appendRandom(int count) {
        for (int i = 0; i < count; i++) {
            append(next());
        }
    }

    /** Data groups have three replicas, so only the loss of a single node is certain to leave each a majority. */
    private String abandonNode() {
        if (!model.released.isEmpty()
                || model.storageNodes().size() < 3
                || !LASTING.containsAll(model.faults.values())) {
            heal();
            List.copyOf(model.released).forEach(node -> append(Kind.UPGRADE.of(node)));
            while (model.storageNodes().size() < 3) {
                append(addStorageNode());
            }
        }
        if (impairedStorageNodes().isEmpty()) {
            heal();
            var node = pick(model.storageNodes());
            var fault = pick(List.of(Kind.KILL, Kind.KILL, Kind.PAUSE, Kind.BLOCK_IN, Kind.BLOCK_OUT));
            if (fault.blocksLink()) {
                Stream.generate(() -> blockLink(node))
                        .limit(random.nextInt(1, 4))
                        .toList()
                        .forEach(this::append);
            } else {
                append(fault.of(node));
            }
        }
        var abandoned = pick(impairedStorageNodes());
        append(Kind.ABANDON.of(abandoned));
        heal();
        return abandoned;
    }

    private void heal() {
        if (!model.abandoned.containsAll(model.faults.keySet()) || model.issuerStopped || model.redisStopped) {
            append(Kind.HEAL.of());
        }
    }

    /** Adds a node, removes a working one, and then replaces the abandoned one, as far as the cluster has room. */
    private void replace(String abandoned) {
        int size = model.storageNodes().size();
        var newcomer = model.nextName();
        if (hasRoom()) {
            append(addStorageNode());
        }
        // A removal must leave three voters, and a reachable majority of them.
        var storage = model.storageNodes();
        var removable = model.intactNodes().stream()
                .filter(storage::contains)
                .filter(node -> storage.size() <= model.votersMax() ? storage.size() > 3 : node.equals(newcomer))
                .toList();
        if (!removable.isEmpty()) {
            append(Kind.REMOVE.of(pick(removable)));
            append(addStorageNode());
        }
        append(Kind.REMOVE.of(abandoned));
        if (model.storageNodes().size() < size) {
            append(addStorageNode());
        }
    }

    private List<String> impairedStorageNodes() {
        return model.storageNodes().stream().filter(model.faults::containsKey).toList();
    }

    private boolean hasRoom() {
        return model.members.size() < NODES_MAX;
    }

    private Action addStorageNode() {
        return Kind.ADD.of(model.nextName(), model.storageNodes().size() < model.votersMax() ? "auto" : "data");
    }

    private Action blockLink(String node) {
        var peers =
                model.storageNodes().stream().filter(peer -> !peer.equals(node)).toList();
        return pick(List.of(Kind.BLOCK_IN, Kind.BLOCK_OUT)).of(node, pick(peers), pick(List.of("drop", "reject")));
    }

    private void found() {
        append(Kind.SET.of(ClusterModel.VOTERS, pick(List.of(3, 3, 5))));
        append(pick(List.of(Kind.FOUND.of(1), Kind.FOUND.of(1), Kind.FOUND.of(3), Kind.FOUND.of(3, "release"))));
    }

    private void append(Action action) {
        model.apply(action);
        actions.add(action);
    }

    private Action next() {
        if (SETTLING.contains(actions.getLast().kind()) && model.storageNodes().size() >= 3) {
            return Kind.USE_TOLERANCE.of(random.nextInt(1_000));
        }
        candidates.clear();
        var impaired = impairedStorageNodes();
        boolean noneIsStarting = Set.of(Kind.KILL, Kind.PAUSE).containsAll(model.faults.values());
        boolean isRedundant = model.storageNodes().size() >= 3;

        offer(1, true, model.idle ? Kind.BUSY.of() : Kind.IDLE.of());
        offer(1, !model.issuerStopped, Kind.STOP_ISSUER.of());
        offer(1, !model.redisStopped, Kind.STOP_REDIS.of());
        offer(1, noneIsStarting, Kind.ROTATE_CERTIFICATES.of());
        offer(
                2 + 2 * model.faults.size(),
                !model.faults.isEmpty() || model.issuerStopped || model.redisStopped,
                Kind.HEAL.of());
        if (impaired.size() <= 1) {
            offer(1, true, Kind.ROTATE_KEY.of());
            offer(1, !model.issuerStopped, Kind.ROTATE_TOKEN.of());
            offer(1, true, Kind.BACK_UP.of());
            offerFor(2, impaired, Kind.REPAIR::of);
            if (isRedundant && noneIsStarting) {
                offerFor(2, model.intactNodes(), pick(List.of(Kind.KILL, Kind.PAUSE, Kind.RESTART))::of);
            }
        }
        if (impaired.isEmpty()) {
            offerFor(model.copiedDisks.isEmpty() ? 4 : 1, model.storageNodes(), Kind.COPY_DISK::of);
            offerFor(12, List.copyOf(model.released), Kind.UPGRADE::of);
            if (model.released.isEmpty() && isRedundant) {
                offerDamage();
            }
        }
        if (model.released.isEmpty() && isRedundant) {
            offerBlockedLinks();
            offerClaimants();
        }
        if (model.released.isEmpty() && noneIsStarting) {
            offerMembershipChanges();
            offer(
                    2 + 2 * impaired.size(),
                    isRedundant,
                    Kind.KEEP_ONLY.of(majority().toArray()));
        }
        candidates.removeIf(actions.getLast()::equals);
        return pick(candidates);
    }

    private List<String> majority() {
        var nodes = new ArrayList<>(model.storageNodes());
        Collections.shuffle(nodes, random);
        return nodes.subList(0, nodes.size() / 2 + 1);
    }

    /** All blocked links have one node in common, so the other nodes stay connected with each other. */
    private void offerBlockedLinks() {
        offerFor(
                model.faults.isEmpty() ? 3 : 10,
                model.faults.isEmpty() ? model.storageNodes() : model.nodes(model::hasBlockedLinks),
                this::blockLink);
    }

    private void offerClaimants() {
        if (model.faults.isEmpty()) {
            offerFor(2, model.nodes(), Kind.NAMESAKE::of);
            var last = actions.getLast();
            offer(30, last.kind() == Kind.COPY_DISK, Kind.START_COPY.of(last.target()));
        }
    }

    private void offerDamage() {
        var nodes = model.storageNodes();
        offerFor(2, nodes, Kind.MISS_LOG::of);
        offerFor(2, nodes, Kind.REUSE_ADDRESS::of);
        if (model.faults.isEmpty()) {
            offerFor(2, nodes, Kind.MOVE::of);
            offer(2, true, Kind.BLOCK_HTTP.of());
        }
        offerFor(2, nodes, Kind.REPLACE_DISK::of);
        offerFor(4, model.nodes(model.copiedDisks::contains), Kind.ROLL_BACK::of);
        offerFor(2, nodes, node -> Kind.ALTER_LOG.of(node, random.nextInt(3)));
        offerFor(2, nodes, Kind.SKEW_CLOCK::of);
        offerFor(2, nodes, node -> Kind.LOSE_ZONE.of(model.members.get(node).zone()));
    }

    private void offerMembershipChanges() {
        var storage = model.storageNodes();
        // A dead node can be removed too, if all others work.
        offerFor(
                4,
                model.nodes(node -> Set.of(node).containsAll(model.faults.keySet())
                        && (storage.size() > 3 || !storage.contains(node))),
                Kind.REMOVE::of);
        if (model.faults.isEmpty()) {
            offer(storage.size() < 3 ? 20 : 3, hasRoom(), addStorageNode());
            offer(2, hasRoom() && storage.equals(model.nodes()), Kind.ADD.of(model.nextName(), "edge"));
            offer(1, !model.redisStopped, Kind.RESTORE.of(pick(List.of(1, 3))));
        }
    }

    private void offerFor(int weight, List<String> nodes, Function<String, Action> action) {
        if (!nodes.isEmpty()) {
            offer(weight, true, action.apply(pick(nodes)));
        }
    }

    private void offer(int weight, boolean isAllowed, Action action) {
        candidates.addAll(Collections.nCopies(isAllowed ? weight : 0, action));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
