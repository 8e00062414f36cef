package io.holdfast.cache.coherence;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQueryResult.Kind;
import io.holdfast.cache.protocol.CacheAgent;
import io.holdfast.cache.protocol.CopyGrant;
import io.holdfast.cache.protocol.MessageToNode.Downgrade;
import io.holdfast.cache.protocol.MessageToNode.Invalidate;
import io.holdfast.cache.protocol.MessageToNode.InvalidateTags;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TransitionRecorderTest {

    private static final CacheKey KEY = new CacheKey(new CacheName("things"), "a");
    private static final long LEASE = 7;
    private static final long LEASE_END = 3_000;
    private static final long NEVER = Long.MAX_VALUE;

    private long now;
    private final NearCache near = new NearCache(1 << 20, Runnable::run, (_, _) -> {});
    private final CacheAgent<CachedValue> agent = new CacheAgent<>(near, 0);
    private final TransitionRecorder recorder =
            new TransitionRecorder(near, new SuspendAwareClock(() -> now * 1_000_000, () -> now), agent);

    @BeforeEach
    void startRecording() {
        agent.reportTo(recorder);
        agent.opened(LEASE, LEASE_END);
        recorder.inspect(KEY);
    }

    private static CacheAgent.Answer<CachedValue> answer(long version, boolean alone, boolean dirty, long lives) {
        var value = new CachedValue(EntryLookups.of(Kind.PRESENT, version), 0);
        return new CacheAgent.Answer<>(new CopyGrant(1, version, LEASE, alone), value, dirty, lives);
    }

    private void read(CacheAgent.Answer<CachedValue> answer) {
        agent.filled(Objects.requireNonNull(agent.beginRead(KEY, now)), answer, now);
    }

    private List<String> recorded() {
        return recorder.inspect(KEY).transitions().stream()
                .map(one -> "%s>%s v%d %s at %d"
                        .formatted(one.from(), one.to(), one.version(), one.cause(), one.epochMillis()))
                .toList();
    }

    @Test
    void invalidationAndRefreshBetweenTwoInspectionsAreBothRecorded() {
        read(answer(1, true, false, NEVER));
        agent.downgrade(new Downgrade(KEY, 1, 1));
        Objects.requireNonNull(near.get(KEY)).use();
        var refresh = agent.invalidate(new Invalidate(KEY, 1, 1), now).refreshRequest();
        var read = agent.reading(KEY, Objects.requireNonNull(refresh).id());
        agent.filled(Objects.requireNonNull(read), answer(2, false, false, NEVER), now);

        assertThat(recorded())
                .containsExactly(
                        "I>E v1 READ at 0", "E>S v1 DOWNGRADE at 0", "S>I v1 INVALIDATION at 0", "I>S v2 REFRESH at 0");
    }

    @Test
    void ownWriteWriteBackElectionAndPurgeHaveTheirCauses() {
        read(answer(1, true, false, NEVER));
        agent.written(agent.beginWrite(List.of(KEY), now), KEY, answer(2, true, true, NEVER), now);
        agent.cleaned(KEY);
        agent.downgrade(new Downgrade(new CacheKey(KEY.cache(), "other"), 2, 0));
        agent.invalidate(new InvalidateTags(KEY.cache(), List.of(), 2, 1));

        assertThat(recorded())
                .endsWith(
                        "E>I v1 WRITE_STARTED at 0",
                        "I>M v2 WRITE_COMMITTED at 0",
                        "M>E v2 WRITE_BACK at 0",
                        "E>S v2 NEW_HOME at 0",
                        "S>I v2 PURGE at 0");
    }

    @Test
    void expiryIsRecordedOnceWithTheTimeAtWhichItHappened() {
        read(answer(1, true, false, 500));
        now = 900;
        agent.invalidate(new Invalidate(KEY, 1, 1), now);

        assertThat(recorded()).containsExactly("I>E v1 READ at 0", "E>I v1 EXPIRY at 500");
    }

    @Test
    void copyIsInvalidWhileItsLeaseHasLapsed() {
        read(answer(1, true, false, NEVER));
        now = 4_000;
        agent.renewed(LEASE, 7_000);
        agent.renewed(LEASE, 8_000);
        agent.lost();

        assertThat(recorded())
                .endsWith("E>I v1 LEASE_ENDED at 3000", "I>E v1 LEASE_RENEWED at 4000", "E>I v1 LEASE_ENDED at 4000");
    }

    @Test
    void evictionIsNotAttributedToTheStepThatNoticesIt() {
        read(answer(1, true, false, NEVER));
        near.remove(KEY);
        agent.renewed(LEASE, 4_000);

        assertThat(recorded()).endsWith("E>I v1 EVICTION at 0");
    }

    @Test
    void oldestTransitionsAreDroppedAndCounted() {
        for (int version = 1; version <= TransitionRecorder.TRANSITIONS_MAX; version++) {
            read(answer(version, true, false, NEVER));
            agent.invalidate(new Invalidate(KEY, 1, version), now);
        }

        assertThat(recorded()).hasSize(TransitionRecorder.TRANSITIONS_MAX);
        assertThat(recorder.inspect(KEY).omitted()).isEqualTo(TransitionRecorder.TRANSITIONS_MAX);
    }

    @Test
    void recordingRestartsAfterTooManyOtherEntriesOrTheRetention() {
        now = 10;
        for (int i = 0; i < TransitionRecorder.ENTRIES_MAX; i++) {
            recorder.inspect(new CacheKey(KEY.cache(), "other" + i));
        }
        assertThat(recorder.inspect(KEY).sinceEpochMillis()).isEqualTo(10);

        now += TransitionRecorder.RETENTION.toMillis() + 1;
        agent.renewed(LEASE, now + LEASE_END);
        assertThat(recorder.inspect(KEY).sinceEpochMillis()).isEqualTo(now);
    }
}
