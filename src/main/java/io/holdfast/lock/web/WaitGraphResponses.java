package io.holdfast.lock.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.cluster.SessionLeases;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockQueries;
import io.holdfast.lock.LockTicketState;
import io.holdfast.lock.LockWaiter;
import io.holdfast.lock.WaitChain;
import io.holdfast.lock.WaitEdge;
import io.holdfast.lock.web.LockResponses.HolderView;
import io.swagger.v3.oas.annotations.media.Schema;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** JSON responses with waiting tickets and the wait-for graph. */
final class WaitGraphResponses {

    private WaitGraphResponses() {}

    /** One of several requested locks. */
    @Schema(name = "WantedLock")
    record WantView(String lock, LockMode mode) {}

    /** A waiter that is earlier in a queue. */
    @Schema(name = "Ahead")
    record AheadView(String owner, String session, String ticket, LockMode mode) {

        static AheadView of(LockWaiter waiter) {
            return new AheadView(
                    waiter.owner().name(),
                    waiter.owner().session().toString(),
                    waiter.ticket().toString(),
                    waiter.wants().getFirst().mode());
        }
    }

    /** An edge of the wait-for graph: an owner waits for another one. */
    @Schema(name = "WaitsFor")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record LinkView(
            String owner,
            String session,
            String ticket,
            String lock,

            @Schema(description = "The mode that the owner requests")
            LockMode mode,

            @Schema(description = "The owner it waits for") String blocker,

            String blockerSession,

            @Schema(
                    description =
                            "How much longer the blocker's session lives without a keepalive; known only on the leader")
            @Nullable
            Long blockerSessionRemainingMillis,

            @Schema(description = "The mode that the blocker holds or requests")
            LockMode blockerMode,

            @Schema(description = "The blocker's hold; omitted if the blocker is earlier in the queue") @Nullable
            HolderView held) {

        static LinkView of(WaitEdge link, long nowMillis, SessionLeases leases) {
            var remaining = leases.remainingMillis(link.blocker().session());
            return new LinkView(
                    link.owner().name(),
                    link.owner().session().toString(),
                    link.ticket().toString(),
                    link.lock().value(),
                    link.mode(),
                    link.blocker().name(),
                    link.blocker().session().toString(),
                    remaining.isPresent() ? remaining.getAsLong() : null,
                    link.blockerMode(),
                    link.holder() == null ? null : HolderView.of(link.holder(), nowMillis));
        }

        private String from() {
            return name(owner, session);
        }

        private String to() {
            return name(blocker, blockerSession);
        }

        private String label() {
            return lock + " " + mode + (held == null ? " behind " : " held ") + blockerMode;
        }

        /** The name of the owner, with the start of its session, which tells owners of the same name apart. */
        private static String name(String owner, String session) {
            return (owner.isEmpty() ? "session" : owner) + " (" + session.substring(0, 8) + ")";
        }
    }

    /** A wait that a lock-delay or minimum hold blocks. */
    @Schema(name = "DelayedWait")
    record DelayView(
            String owner,
            String session,
            String ticket,
            String lock,

            @Schema(description = "How much longer the lock is unavailable")
            long remainingMillis) {

        static DelayView of(LockQueries.DelayedWait wait, long nowMillis) {
            return new DelayView(
                    wait.owner().name(),
                    wait.owner().session().toString(),
                    wait.ticket().toString(),
                    wait.lock().value(),
                    wait.untilMillis() - nowMillis);
        }
    }

    /** The wait-for graph, or the part of it that explains one wait. */
    @Schema(name = "WaitGraph")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record GraphView(
            List<LinkView> links,

            @Schema(description = "Whether there are more links than one response shows")
            boolean truncated,

            @Schema(description = "Only without `ticket`: the waits that a lock-delay or minimum hold blocks") @Nullable
            List<DelayView> delays,

            @Schema(description = "Only with `ticket`: the state of the ticket") @Nullable
            LockTicketState state,

            @Schema(
                    description = "Only with `ticket`: how much longer a lock-delay or minimum hold blocks a lock that"
                            + " the last owner of the chain waits for")
            @Nullable
            Long delayRemainingMillis) {

        static GraphView of(LockQueries locks, String prefix, long nowMillis, SessionLeases leases) {
            var graph = locks.waitGraph(prefix);
            var delays = locks.delayedWaits(prefix, nowMillis).stream()
                    .map(wait -> DelayView.of(wait, nowMillis))
                    .toList();
            return new GraphView(links(graph.links(), nowMillis, leases), graph.isTruncated(), delays, null, null);
        }

        static GraphView of(WaitChain chain, long nowMillis, SessionLeases leases) {
            long delayMillis = chain.delayedUntilMillis() - nowMillis;
            return new GraphView(
                    links(chain.links(), nowMillis, leases),
                    chain.isTruncated(),
                    null,
                    chain.state(),
                    delayMillis > 0 ? delayMillis : null);
        }

        private static List<LinkView> links(List<WaitEdge> links, long nowMillis, SessionLeases leases) {
            return links.stream()
                    .map(link -> LinkView.of(link, nowMillis, leases))
                    .toList();
        }

        /** Writes the graph in the DOT language of Graphviz. */
        void writeDot(PrintWriter out) {
            out.print("digraph waits {\n");
            for (var link : links) {
                out.printf(
                        "  \"%s\" -> \"%s\" [label=\"%s\"%s];\n",
                        GraphLabels.dot(link.from()),
                        GraphLabels.dot(link.to()),
                        GraphLabels.dot(link.label()),
                        link.held() == null ? ", style=dashed" : "");
            }
            out.print("}\n");
        }

        /** Writes the graph as a Mermaid flowchart. Nodes have numbers as ids, because Mermaid allows few characters in them. */
        void writeMermaid(PrintWriter out) {
            var ids = new LinkedHashMap<String, String>();
            for (var link : links) {
                ids.putIfAbsent(link.from(), "n" + ids.size());
                ids.putIfAbsent(link.to(), "n" + ids.size());
            }
            out.print("flowchart LR\n");
            ids.forEach((owner, id) -> out.printf("  %s[\"%s\"]\n", id, GraphLabels.mermaid(owner)));
            for (var link : links) {
                out.printf(
                        "  %s %s|\"%s\"| %s\n",
                        ids.get(link.from()),
                        link.held() == null ? "-.->" : "-->",
                        GraphLabels.mermaid(link.label()),
                        ids.get(link.to()));
            }
        }
    }
}
