package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheCommand.Victim;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.CopyUse;
import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.NoLeaderException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Has the victims of one data group selected at its home, on whichever node that is. */
final class RoutedVictimSelection implements UseSurvey.Holders {

    private static final Duration HOLDER_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration SURVEY_TIME_LIMIT = Duration.ofSeconds(2);
    private static final Duration HOME_TIMEOUT = Duration.ofSeconds(4);
    private static final long RETRY_NANOS = 50_000_000;

    private final DataGroup group;
    private final HomeGate home;
    private final CoherenceCalls calls;
    private final UseSurvey survey;

    RoutedVictimSelection(DataGroup group, HomeGate home, CoherenceCalls calls) {
        this.group = group;
        this.home = home;
        this.calls = calls;
        this.survey = new UseSurvey(this::queryReplica, this, SURVEY_TIME_LIMIT);
    }

    /** See {@link io.holdfast.cache.access.VictimSelection#select}. Keeps trying during an election. */
    List<Victim> select(CacheName cache, int minimum) {
        var request = new CoherenceMessage.AskVictims(group.name(), cache, minimum);
        long deadline = System.nanoTime() + HOME_TIMEOUT.toNanos();
        do {
            var leader = group.leader();
            if (leader != null
                    && calls.ask(leader.node(), request, HOME_TIMEOUT).join()
                            instanceof CoherenceMessage.VictimsSelected(var victims)) {
                return victims;
            }
            LockSupport.parkNanos(RETRY_NANOS);
        } while (System.nanoTime() - deadline < 0 && !Thread.currentThread().isInterrupted());
        throw new NoLeaderException("the leader of " + group.name() + " is unknown or does not answer");
    }

    /** Answers a request for victims as the home. */
    CoherenceMessage answer(CacheName cache, int minimum) {
        try {
            return new CoherenceMessage.VictimsSelected(survey.select(cache, minimum));
        } catch (ClusterException e) {
            return new CoherenceMessage.NotHome(String.valueOf(e.getMessage()));
        }
    }

    /** Needs no read barrier: an eviction skips the victims that have changed. */
    private CacheQueryResult.Selection queryReplica(CacheQuery.SelectUnused query) {
        var selection = group.leads() ? group.askLocal(query) : null;
        if (selection == null) {
            throw notHome();
        }
        return selection;
    }

    @Override
    public List<String> of(CacheKey key) {
        var view = home.view(key);
        if (view == null) {
            throw notHome();
        }
        return view.holders();
    }

    private NoLeaderException notHome() {
        return new NoLeaderException("this node does not lead " + group.name());
    }

    @Override
    public CompletableFuture<@Nullable List<CopyUse>> takeUses(String node, CacheName cache, List<String> keys) {
        return calls.ask(node, new CoherenceMessage.AskUses(group.name(), cache, keys), HOLDER_TIMEOUT)
                .<@Nullable List<CopyUse>>thenApply(
                        answer -> answer instanceof CoherenceMessage.UsesReported(var uses) ? uses : null);
    }
}
