package io.holdfast.web;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.core.Primitive;
import io.holdfast.core.Request;
import java.util.List;
import org.mockito.Mockito;

/** Simulates a lagging node, on which only linearizable reads see the latest state. */
public final class LaggingNode {

    private final InMemoryCoordinationGroup here;
    private final InMemoryCoordinationGroup cluster;

    public LaggingNode(List<Primitive<?, ?>> primitives) {
        here = new InMemoryCoordinationGroup(primitives);
        cluster = new InMemoryCoordinationGroup(primitives);
    }

    public void applyEverywhere(Request request) {
        here.submit(request);
        cluster.submit(request);
    }

    public void applyElsewhere(Request request) {
        cluster.submit(request);
    }

    /** The coordination group as this node sees it. */
    public CoordinationGroup group() {
        return Mockito.mock(
                CoordinationGroup.class,
                call -> call.getMethod()
                        .invoke(call.getMethod().getName().equals("readLocal") ? here : cluster, call.getArguments()));
    }
}
