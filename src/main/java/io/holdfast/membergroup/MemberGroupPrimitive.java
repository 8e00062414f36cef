package io.holdfast.membergroup;

import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Primitive;
import io.holdfast.core.Result;
import io.holdfast.core.TypeTag;
import java.util.List;

/** Registers member groups as a primitive: its number, and the type tags of commands and results on the wire. */
public final class MemberGroupPrimitive extends Primitive<MemberGroupCommand, MemberGroupMachine> {

    public static final MemberGroupPrimitive GROUPS = new MemberGroupPrimitive();

    private MemberGroupPrimitive() {
        super(4, "membership", MemberGroupCommand.class);
    }

    @Override
    public MemberGroupMachine newMachine(KeyValueStore keyValueStore) {
        return new MemberGroupMachine();
    }

    @Override
    public List<TypeTag<MemberGroupCommand>> commands() {
        return List.of(
                new TypeTag<>(1, 1, MemberGroupCommand.Join.class),
                new TypeTag<>(2, 1, MemberGroupCommand.Leave.class));
    }

    @Override
    public List<TypeTag<Result>> results() {
        return List.of(
                new TypeTag<>(1, 1, MemberGroupResult.Joined.class),
                new TypeTag<>(2, 1, MemberGroupResult.Updated.class),
                new TypeTag<>(3, 1, MemberGroupResult.Left.class),
                new TypeTag<>(4, 1, MemberGroupResult.Refused.class));
    }
}
