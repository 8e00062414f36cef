package io.holdfast.testing.counter;

import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Primitive;
import io.holdfast.core.Redistribution;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Result;
import io.holdfast.core.Scope;
import io.holdfast.core.TypeTag;
import java.util.List;

/** Registers counters with the replicas of data groups. */
public class CounterPrimitive extends Primitive<CounterCommand, CounterMachine> {

    public static final CounterPrimitive COUNTERS = new CounterPrimitive();

    protected CounterPrimitive() {
        super(200, "counter", CounterCommand.class);
    }

    @Override
    public Scope scope() {
        return Scope.DATA;
    }

    @Override
    public CounterMachine newMachine(KeyValueStore keyValueStore) {
        return new CounterMachine(keyValueStore);
    }

    @Override
    public List<TypeTag<CounterCommand>> commands() {
        return List.of(new TypeTag<>(1, 1, CounterCommand.Add.class), new TypeTag<>(2, 1, CounterCommand.Take.class));
    }

    @Override
    public List<TypeTag<Result>> results() {
        return List.of(
                new TypeTag<>(1, 1, CounterResult.Added.class),
                new TypeTag<>(2, 1, CounterResult.Taken.class),
                new TypeTag<>(3, 1, CounterResult.Empty.class));
    }

    @Override
    public List<TypeTag<RemoteQuery<?>>> inquiries() {
        return List.of(new TypeTag<>(1, 1, CounterQuery.ValueOf.class));
    }

    @Override
    public List<TypeTag<RemoteQueryResult>> answers() {
        return List.of(
                new TypeTag<>(1, 1, CounterQueryResult.Value.class),
                new TypeTag<>(2, 1, CounterQueryResult.Notes.class));
    }

    @Override
    public Redistribution redistribution(Redistribution.NewGroups groups) {
        return new CounterRedistribution(groups);
    }
}
