package io.holdfast.raft.group;

import io.holdfast.cluster.load.GroupRates;
import io.holdfast.cluster.load.LoadReport;
import io.holdfast.cluster.load.LoadReport.Absence;
import io.holdfast.cluster.load.LoadReport.GroupLoad;
import io.holdfast.cluster.load.LoadSurvey;
import io.holdfast.cluster.load.LoadWindow;
import io.holdfast.cluster.load.NodeLoad;
import io.holdfast.core.ResourceCounter;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.ratis.LeaderPosition;
import io.holdfast.wire.UnreadableEntryException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Keeps this node's request counts, and collects those of the other nodes over the connections between nodes. */
public final class PeerLoadSurvey implements LoadSurvey, GroupRates {

    private static final long TIMEOUT_MILLIS = 2_000;
    private static final long RATES_REFRESH_MILLIS = 10_000;
    private static final long RATES_LIFETIME_MILLIS = 3 * RATES_REFRESH_MILLIS;

    private record Rates(long surveyedMillis, Map<String, Double> byGroup) {}

    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final List<String> groupNames;
    private final Supplier<List<LocalGroup>> groups;
    private final LoadWindow window = new LoadWindow(now());
    private volatile Rates rates = new Rates(now(), Map.of());
    private long nextRefreshMillis = now();

    public PeerLoadSurvey(
            PeerDirectory peerDirectory, PeerClients peerClients, int dataGroups, Supplier<List<LocalGroup>> groups) {
        this.peerDirectory = peerDirectory;
        this.peerClients = peerClients;
        this.groupNames = LocalGroups.names(dataGroups);
        this.groups = groups;
    }

    private static long now() {
        return System.nanoTime() / 1_000_000;
    }

    /** Advances the window; called several times a second. */
    public void tick() {
        window.tick(now(), groups.get().stream().collect(Collectors.toMap(LocalGroup::name, LocalGroup::meter)));
    }

    /** The counts of this node. */
    public NodeLoad own() {
        var leaderTerms = new HashMap<String, Long>();
        for (var group : groups.get()) {
            var position = LeaderPosition.of(group.division());
            leaderTerms.put(group.name(), position == null ? 0 : position.term());
        }
        return window.load(peerDirectory.self().node(), leaderTerms);
    }

    @Override
    public ResourceCounter counter() {
        return window.counter();
    }

    @Override
    public LoadReport report() {
        var answers = new HashMap<String, CompletableFuture<PeerResponse>>();
        for (var other : peerDirectory.others()) {
            answers.put(other.node(), peerClients.ask(other.address(), new PeerRequest.AskLoad(), TIMEOUT_MILLIS));
        }
        var loads = new ArrayList<>(List.of(own()));
        var missing = new HashMap<String, Absence>();
        answers.forEach((node, answer) -> {
            try {
                // The address may belong to another node by now.
                if (answer.join() instanceof PeerResponse.Load(var load)
                        && load.node().equals(node)) {
                    loads.add(load);
                } else {
                    missing.put(node, Absence.NO_ANSWER);
                }
            } catch (CompletionException e) {
                if (e.getCause() instanceof UnreadableEntryException unreadable) {
                    throw unreadable;
                }
                missing.put(node, Absence.NO_ANSWER);
            }
        });
        return LoadReport.of(groupNames, loads, missing);
    }

    @Override
    public synchronized Map<String, Double> requestsPerSecond() {
        long now = now();
        if (now >= nextRefreshMillis) {
            nextRefreshMillis = now + RATES_REFRESH_MILLIS;
            Thread.ofVirtual().name("load-survey").start(this::refreshRates);
        }
        var last = rates;
        return now - last.surveyedMillis() > RATES_LIFETIME_MILLIS ? Map.of() : last.byGroup();
    }

    private void refreshRates() {
        var byGroup = report().groups().stream()
                .filter(group -> group.leader() != null)
                .collect(Collectors.toUnmodifiableMap(GroupLoad::group, GroupLoad::requestsPerSecond));
        rates = new Rates(now(), byGroup);
    }
}
