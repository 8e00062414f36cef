package io.holdfast.web;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.core.Machine;
import io.holdfast.core.Primitive;
import io.holdfast.core.SessionId;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.ToIntBiFunction;

/**
 * One kind of resource that sessions own, such as locks. Each primitive contributes its own, so that the session package need
 * not know them.
 */
public interface SessionResources {

    /** The field of a session in which these resources are listed. */
    String name();

    /** The type of each element, for the OpenAPI document. */
    Class<?> type();

    /** The resources of the session, from this node's local copy; the caller must have passed a read barrier. */
    List<?> of(SessionId session);

    /** How many resources the session has; {@link #of} lists the first 100. */
    int count(SessionId session);

    /**
     * Reads one kind of resource from the state machine of a primitive.
     *
     * @param rows finds the resources of the session
     * @param count counts them
     */
    static <M extends Machine<?>> SessionResources of(
            String name,
            Class<?> type,
            CoordinationGroup coordinationGroup,
            Primitive<?, M> primitive,
            BiFunction<M, SessionId, List<?>> rows,
            ToIntBiFunction<M, SessionId> count) {
        return new SessionResources() {
            @Override
            public int count(SessionId session) {
                return coordinationGroup.<M, Integer>readLocal(
                        primitive, (machine, _) -> count.applyAsInt(machine, session));
            }

            @Override
            public String name() {
                return name;
            }

            @Override
            public Class<?> type() {
                return type;
            }

            @Override
            public List<?> of(SessionId session) {
                return coordinationGroup.<M, List<?>>readLocal(primitive, (machine, _) -> rows.apply(machine, session));
            }
        };
    }
}
