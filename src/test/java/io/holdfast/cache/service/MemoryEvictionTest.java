package io.holdfast.cache.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.NewEntry;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.CacheSettings.EvictionOrder;
import io.holdfast.cache.FillLease;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.access.VictimSelection;
import io.holdfast.cache.partition.CacheMachine;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.cluster.StateMemory;
import io.holdfast.core.Command;
import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.Stamp;
import io.holdfast.testing.Concurrent;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Concurrent
class MemoryEvictionTest {

    private static final long MEMORY = 4_000_000;
    private static final NewEntry ENTRY = new NewEntry(null, Freshness.NEVER_EXPIRES, List.of());

    private final CacheMachine machine = new CacheMachine(new InMemoryKeyValueStore());
    private final CacheRouter router = mock(CacheRouter.class);
    private final MemoryEviction eviction;
    private long otherState;
    private long sequence;

    MemoryEvictionTest() {
        var group = mock(DataGroup.class);
        var memory = mock(StateMemory.class);
        when(group.leads()).thenReturn(true);
        when(group.askLocal(any())).then(call -> machine.query(call.getArgument(0), 0));
        when(router.groups()).thenReturn(List.of(0));
        when(router.group(0)).thenReturn(group);
        when(router.each(any(), any()))
                .then(call -> List.of(call.<Function<Integer, ?>>getArgument(1).apply(0)));
        when(router.propose(anyInt(), any()))
                .then(call -> new DataGroupReply(apply(call.getArgument(1)), sequence, false, null));
        when(memory.maxBytes()).thenReturn(MEMORY);
        when(memory.excessBytes(any(), anyInt()))
                .then(call -> otherState + machine.heapBytes() - MEMORY / 100 * call.<Integer>getArgument(1));
        VictimSelection selection =
                (home, cache, minimum) -> home.askLocal(new CacheQuery.SelectUnused(cache, List.of(), 0, minimum))
                        .victims();
        eviction = new MemoryEviction(router, new Eviction(router, selection), memory, new SimpleMeterRegistry());
    }

    private CacheResult apply(CacheCommand command) {
        return machine.apply(new Stamp(++sequence, 0), command).result();
    }

    private CacheName filled(String name, EvictionOrder order, int entries) {
        var cache = new CacheName(name);
        var settings = new CacheSettings(
                1 << 30,
                Freshness.NEVER_EXPIRES,
                0,
                1,
                CacheSettings.Backing.NONE,
                false,
                order,
                CacheSettings.CopyScope.ALL);
        apply(new CacheCommand.Configure(cache, 1, 1, settings, settings.bytesMax()));
        for (int i = 0; i < entries; i++) {
            apply(new CacheCommand.Write(new CacheKey(cache, "k" + sequence), ENTRY, Command.ANY_VERSION, null));
        }
        return cache;
    }

    private long entries(CacheName cache) {
        return ((CacheQueryResult.PartView) machine.query(new CacheQuery.OfPart(cache), 0)).absent();
    }

    private void assertSettlesAt(int percent) {
        for (int round = 0; round < 20; round++) {
            eviction.round();
        }
        assertThat(100.0 * machine.heapBytes() / MEMORY).isBetween(percent - 2.0, percent + 0.1);
    }

    @ParameterizedTest
    @EnumSource(names = {"USE", "WRITTEN"})
    void onlyTheLargestEvictableCacheShrinks(EvictionOrder order) {
        var kept = filled("kept", EvictionOrder.NONE, 5_000);
        var small = filled("small", order, 500);

        for (int burst = 0; burst < 3; burst++) {
            filled("large", order, 6_000);
            assertSettlesAt(MemoryEviction.START_PERCENT);
        }

        assertThat(entries(kept)).isEqualTo(5_000);
        assertThat(entries(small)).isEqualTo(500);
    }

    @Test
    void cachesYieldToOtherStateDownToTheirReserve() {
        filled("idle", EvictionOrder.USE, 6_000);
        otherState = MEMORY;

        assertSettlesAt(MemoryEviction.KEPT_PERCENT);
    }

    @Test
    void droppedTombstoneStillVoidsItsFillLease() {
        var cache = filled("kept", EvictionOrder.NONE, 0);
        var lease = new FillLease(1, 1, sequence);
        for (int i = 0; i < 15_000; i++) {
            apply(new CacheCommand.Delete(new CacheKey(cache, "k" + i), Command.ANY_VERSION));
        }

        assertSettlesAt(MemoryEviction.START_PERCENT);

        assertThat(apply(new CacheCommand.Write(new CacheKey(cache, "k0"), ENTRY, Command.ANY_VERSION, lease)))
                .isEqualTo(new CacheResult.Refused(CacheResult.Reason.FILL_VOID, 0));
    }
}
