package io.holdfast.security.apikey;

import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Primitive;
import io.holdfast.core.Result;
import io.holdfast.core.TypeTag;
import java.util.List;

/** Registers API keys as a primitive of the coordination group. */
public final class ApiKeyPrimitive extends Primitive<ApiKeyCommand, ApiKeyMachine> {

    public static final ApiKeyPrimitive KEYS = new ApiKeyPrimitive();

    private ApiKeyPrimitive() {
        super(10, "key", ApiKeyCommand.class);
    }

    @Override
    public ApiKeyMachine newMachine(KeyValueStore keyValueStore) {
        return new ApiKeyMachine();
    }

    @Override
    public List<TypeTag<ApiKeyCommand>> commands() {
        return List.of(
                new TypeTag<>(1, 1, ApiKeyCommand.Create.class),
                new TypeTag<>(2, 1, ApiKeyCommand.Revoke.class),
                new TypeTag<>(3, 1, ApiKeyCommand.Begin.class));
    }

    @Override
    public List<TypeTag<Result>> results() {
        return List.of(
                new TypeTag<>(1, 1, ApiKeyResult.Created.class),
                new TypeTag<>(2, 1, ApiKeyResult.Revoked.class),
                new TypeTag<>(3, 1, ApiKeyResult.Begun.class),
                new TypeTag<>(4, 1, ApiKeyResult.Refused.class));
    }
}
