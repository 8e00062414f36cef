package io.holdfast.raft;

import io.holdfast.raft.group.LocalGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle.State;
import org.springframework.beans.factory.BeanFactory;

/** Stops the Raft server of an embedded node as a crash would: its peers lose contact, and it must replay its log. */
public final class RaftCrash {

    private RaftCrash() {}

    /** @param disconnect closes the connections that the node has opened */
    public static void inject(BeanFactory node, Runnable disconnect) {
        prepare(node.getBean(RaftNode.class).local.groups());
        disconnect.run();
        node.getBean(NodeLifecycle.class).stop();
    }

    /** Closes the node's port, and makes its next stop omit the final snapshots. */
    static void prepare(List<LocalGroup> groups) {
        for (var group : groups) {
            var division = group.division();
            if (division != null) {
                try {
                    division.getRaftServer().getServerRpc().close();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                // Only a running state machine takes a final snapshot.
                ((BaseStateMachine) division.getStateMachine())
                        .getLifeCycle()
                        .compareAndTransition(State.RUNNING, State.PAUSING);
            }
        }
    }
}
