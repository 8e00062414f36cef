package io.holdfast.lock.web;

import static io.holdfast.lock.LockPrimitive.LOCKS;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.SessionLeases;
import io.holdfast.core.TicketId;
import io.holdfast.lock.LockMachine;
import io.holdfast.lock.WaitChain;
import io.holdfast.lock.web.DeadlockResponses.DeadlockView;
import io.holdfast.lock.web.DeadlockResponses.DeadlocksView;
import io.holdfast.lock.web.WaitGraphResponses.GraphView;
import io.holdfast.web.Api;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.WaitProblems;
import io.holdfast.web.json.ResponseContent;
import io.holdfast.web.openapi.ResponseSchema;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Endpoints that show the wait-for graph and recent deadlocks. */
@RestController
@RequestMapping(path = Api.V1)
@Tag(name = "Locks")
class WaitGraphController {

    private enum Format {
        JSON,
        DOT,
        MERMAID
    }

    private final CoordinationGroup coordinationGroup;
    private final SessionLeases leases;

    WaitGraphController(CoordinationGroup coordinationGroup, SessionLeases leases) {
        this.coordinationGroup = coordinationGroup;
        this.leases = leases;
    }

    @GetMapping("/wait-graph")
    @Operation(operationId = "getWaitGraph", summary = "Show the wait-for graph", description = """
            Each link says that an owner waits for another one, which holds a lock or is earlier in its queue. \
            Linearizable on every node. The graph has no deadlocks: they are resolved as soon as they form. With \
            `ticket`, it shows only why that ticket waits: the chain of links from its owner to an owner that is not \
            waiting, with the time until that owner's lease and session end. Unlike `/tickets/{ticket}`, this does \
            not claim a grant.""")
    @ResponseSchema(GraphView.class)
    ResponseEntity<?> waitGraph(
            @Parameter(description = "Only waits for locks whose name starts with this prefix")
                    @RequestParam(required = false)
                    @Nullable
                    String prefix,
            @Parameter(description = "Only the chain of waits that begins with this ticket; not together with `prefix`")
                    @RequestParam(required = false)
                    @Nullable
                    String ticket,
            @Parameter(
                            description = "json, dot (for Graphviz) or mermaid (for Markdown)",
                            schema = @Schema(allowableValues = {"json", "dot", "mermaid"}))
                    @RequestParam(required = false)
                    @Nullable
                    String format) {
        var start = RequestInput.prefix(prefix);
        var form = RequestInput.choice("format", format, Format.JSON);
        var graph = ticket == null ? whole(start) : chain(ticket, start);
        return switch (form) {
            case JSON -> ResponseEntity.ok(graph);
            case DOT -> text("text/vnd.graphviz;charset=UTF-8", graph::writeDot);
            case MERMAID -> text("text/plain;charset=UTF-8", graph::writeMermaid);
        };
    }

    private GraphView whole(String prefix) {
        return coordinationGroup.read(LOCKS, (locks, now) -> GraphView.of(locks.queries(), prefix, now, leases));
    }

    private GraphView chain(String ticket, String prefix) {
        if (!prefix.isEmpty()) {
            throw ProblemException.badRequest("\"ticket\" and \"prefix\" cannot be combined: omit one of them");
        }
        var id = new TicketId(RequestInput.number("ticket", ticket));
        coordinationGroup.requireLeader(); // only the leader knows when sessions expire
        var chain = coordinationGroup.<LockMachine, @Nullable GraphView>read(LOCKS, (locks, now) -> {
            var found = WaitChain.of(locks, id);
            return found == null ? null : GraphView.of(found, now, leases);
        });
        if (chain == null) {
            throw new ProblemException(WaitProblems.unknownTicket());
        }
        return chain;
    }

    private static ResponseEntity<ResponseContent> text(String type, Consumer<PrintWriter> writer) {
        return ResponseEntity.ok().contentType(MediaType.parseMediaType(type)).body(ResponseContent.encodedBy(out -> {
            var text = new PrintWriter(out, false, StandardCharsets.UTF_8);
            writer.accept(text);
            text.flush();
        }));
    }

    @GetMapping(path = "/deadlocks", produces = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "listDeadlocks", summary = "List recent deadlocks", description = """
            Each deadlock includes its whole cycle: which owner waited for which other owner on which lock, whose \
            request caused the deadlock, and which owner was the victim.""")
    DeadlocksView deadlocks() {
        return coordinationGroup.read(
                LOCKS,
                (locks, now) -> new DeadlocksView(
                        locks.deadlockCount(),
                        locks.queries().deadlocks().stream()
                                .map(deadlock -> DeadlockView.known(deadlock, now))
                                .toList()));
    }
}
