package io.holdfast.raft.group;

import io.holdfast.cluster.ProposalGate;
import io.holdfast.cluster.ProposalGates;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The proposal gates of the groups by name; a group without a gate admits every request. */
public final class GroupGates implements ProposalGates {

    private final Map<String, ProposalGate> byGroup = new ConcurrentHashMap<>();

    @Override
    public void install(String group, ProposalGate gate) {
        if (byGroup.putIfAbsent(group, gate) != null) {
            throw new IllegalStateException("group " + group + " already has a proposal gate");
        }
    }

    ProposalGate of(String group) {
        return byGroup.getOrDefault(group, ProposalGate.OPEN);
    }
}
