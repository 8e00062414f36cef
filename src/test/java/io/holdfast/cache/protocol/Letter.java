package io.holdfast.cache.protocol;

import io.holdfast.cache.CacheKey;
import io.holdfast.cluster.TermConfirmation;
import org.jspecify.annotations.Nullable;

/** A message on the simulated network. Any message may be delayed, reordered, duplicated or lost. */
sealed interface Letter {

    /** @param termReport the node's Raft identity and current term */
    record Ask(String node, CacheAgent.Read read, TermConfirmation termReport) implements Letter {}

    /** Internal to a home: its leadership has been confirmed for this read. */
    record Confirmed(SimulatedHome home, Ask ask) implements Letter {}

    record Told(String node, CacheAgent.Read read, CacheAgent.Answer<SimulatedLog.Content> answer) implements Letter {}

    /**
     * The answer to a refresh request.
     *
     * @param answer null if the request was rejected
     */
    record Offered(
            String node, CacheKey key, long refreshRequest, CacheAgent.@Nullable Answer<SimulatedLog.Content> answer)
            implements Letter {}

    record Put(String node, CacheAgent.Write write, SimulatedLog.Order order) implements Letter {}

    record PutDone(
            String node, CacheAgent.Write write, @Nullable CacheKey key, CacheAgent.Answer<SimulatedLog.Content> answer)
            implements Letter {}

    record Down(String node, MessageToNode order) implements Letter {}

    record Downgraded(String node, MessageToNode.Downgrade order) implements Letter {}

    record Up(String node, MessageToHome word) implements Letter {}

    record Renewal(String node, SimulatedLog.Order order, long untilMillis) implements Letter {}

    record Renewed(String node, SimulatedLog.Order order, long untilMillis, boolean stands) implements Letter {}
}
