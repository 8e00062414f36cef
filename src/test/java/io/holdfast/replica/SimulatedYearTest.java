package io.holdfast.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.Machine;
import io.holdfast.core.Primitive;
import io.holdfast.election.ElectionPrimitive;
import io.holdfast.fence.FencePrimitive;
import io.holdfast.lock.LockPrimitive;
import io.holdfast.membergroup.MemberGroupPrimitive;
import io.holdfast.session.SessionPrimitive;
import io.holdfast.testing.ProveOnly;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.springframework.util.ReflectionUtils;

/**
 * Drives all state machines through a year of {@link SteadyUse}. Sizes are counted by reflection, including the stores,
 * so a table is found even if it is missing from the snapshot and the heap estimate.
 */
@Randomized
@ProveOnly
class SimulatedYearTest {

    /** The primitives that keep their last 10,000 tickets, versions or tokens. */
    private static final Set<Primitive<?, ?>> WITH_HISTORY = Set.of(
            LockPrimitive.LOCKS, ElectionPrimitive.ELECTIONS, MemberGroupPrimitive.GROUPS, FencePrimitive.FENCES);

    @Test
    void stateLevelsOffAndReturnsToAConstant() {
        Seeds.count(1).thorough(5).soak(50).forEach(seed -> {
            var use = new SteadyUse(seed);
            var thirdQuarter = new TreeMap<String, Long>();
            var lastQuarter = new TreeMap<String, Long>();
            for (int day = 1; day <= 365; day++) {
                use.runDay();
                var peaks = day <= 275 ? thirdQuarter : lastQuarter;
                if (day > 185 && day % 30 == 5) {
                    machines(use)
                            .forEach((primitive, machine) -> peaks.merge(primitive.name(), size(machine), Math::max));
                }
            }
            // A leak of one object per job would add 5,400.
            lastQuarter.forEach((name, size) -> assertThat(size).as(name).isLessThan(thirdQuarter.get(name) + 1_000));

            use.deleteEverything();

            machines(use).forEach(SimulatedYearTest::assertEmpty);
            assertThat(use.coordination.remembered() + use.data.remembered()).isZero();
            assertThat(use.coordination.heapBytes() + use.data.heapBytes()).isLessThan(5L << 20);
        });
    }

    private static void assertEmpty(Primitive<?, ?> primitive, Machine<?> machine) {
        if (WITH_HISTORY.contains(primitive)) {
            var rows = new ArrayList<Record>();
            machine.save(rows::add);
            assertThat(rows.size()).as(primitive.name()).isEqualTo(10_001);
        } else {
            assertThat(machine.heapBytes()).as(primitive.name()).isZero();
            assertThat(size(machine))
                    .as(primitive.name())
                    .isLessThan(size(primitive.newMachine(new InMemoryKeyValueStore())) + 20);
        }
    }

    private static Map<Primitive<?, ?>, Machine<?>> machines(SteadyUse use) {
        var machines = new LinkedHashMap<Primitive<?, ?>, Machine<?>>();
        machines.put(SessionPrimitive.SESSIONS, use.coordination.sessions());
        SteadyUse.COORDINATION.forEach(primitive -> machines.put(primitive, use.coordination.machine(primitive)));
        SteadyUse.DATA.forEach(primitive -> machines.put(primitive, use.data.machine(primitive)));
        return machines;
    }

    /** The number of reachable objects, plus the lengths of arrays other than byte arrays. */
    private static long size(Object root) {
        var seen = Collections.newSetFromMap(new IdentityHashMap<>());
        var pending = new ArrayList<>(List.of(root));
        long elements = 0;
        while (!pending.isEmpty()) {
            var next = pending.removeLast();
            if (next != null && seen.add(next)) {
                elements += next.getClass().isArray() && !(next instanceof byte[]) ? Array.getLength(next) : 0;
                addReferences(next, pending);
            }
        }
        return seen.size() + elements;
    }

    private static void addReferences(Object object, List<Object> to) {
        switch (object) {
            case Map<?, ?> map -> {
                to.addAll(map.keySet());
                to.addAll(map.values());
            }
            case Collection<?> items -> to.addAll(items);
            case Object[] items -> Collections.addAll(to, items);
            default ->
                ReflectionUtils.doWithFields(
                        object.getClass(),
                        field -> {
                            field.setAccessible(true);
                            to.add(field.get(object));
                        },
                        field -> !field.getType().isPrimitive()
                                && !Modifier.isStatic(field.getModifiers())
                                && !field.getDeclaringClass().getModule().isNamed());
        }
    }
}
