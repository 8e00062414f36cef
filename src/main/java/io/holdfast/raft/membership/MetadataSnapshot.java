package io.holdfast.raft.membership;

import io.holdfast.cluster.StateReader;
import io.holdfast.core.Machine;
import io.holdfast.core.Primitive;
import io.holdfast.raft.peer.PeerResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of the coordination group at one log index, as received from a voter. Its machines never change.
 *
 * @param response the last response of the transfer
 * @param sections by primitive number, like the machines
 */
record MetadataSnapshot(
        PeerResponse.Metadata response,
        long receivedNanos,
        Map<Integer, MetadataSection> sections,
        Map<Integer, Machine<?>> machines) {

    Duration age() {
        return Duration.ofNanos(System.nanoTime() - receivedNanos);
    }

    @SuppressWarnings("unchecked") // the machine was created by the primitive with this number
    <M extends Machine<?>> M machine(Primitive<?, M> primitive) {
        return (M) Objects.requireNonNull(machines.get(primitive.number()), primitive.name());
    }

    <M extends Machine<?>, A extends @Nullable Object> A read(Primitive<?, M> primitive, StateReader<M, A> reader) {
        return reader.ask(machine(primitive), response.nowMillis() + age().toMillis());
    }
}
