package io.holdfast.cache.web;

import io.holdfast.cache.service.ClientLeaseOperations;
import io.holdfast.cache.web.CacheClientResponses.ClientLeaseView;
import io.holdfast.cache.web.CacheClientResponses.ClientsView;
import io.holdfast.web.Api;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Opens, renews and closes the leases under which clients keep copies of entries. */
@RestController
@RequestMapping(path = CacheClientController.PATH, produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Caches")
class CacheClientController {

    static final String PATH = Api.V1 + "/cache-clients";

    private static final String CLIENT = "The name of the client process: any text of 1 to 255 bytes, percent-encoded";
    private static final String LEASE = "The id of the lease";

    /** Confirms invalidations. */
    @Schema(name = "CacheLeasePollRequest")
    record PollRequest(
            @Schema(
                    description = "The sequence of the last invalidation that the client has applied; 0 at first",
                    example = "0")
            Long confirmed) {}

    private final ClientLeaseOperations leasing;

    CacheClientController(ClientLeaseOperations leasing) {
        this.leasing = leasing;
    }

    @PostMapping("/{client}/leases")
    @Operation(operationId = "openCacheLease", summary = "Open a lease for keeping copies", description = """
            Under this lease, a client may keep copies of the entries that it reads with `batch-get`, from all caches \
            that have `clientCopies` set. It must poll the lease continuously, and may read a copy only while the \
            lease lasts. A client that has delayed a change is refused for a time. Any node accepts the request.""")
    ResponseEntity<ClientLeaseView> open(
            @Parameter(description = CLIENT, example = "billing-1") @PathVariable String client) {
        var opening = leasing.open(client);
        return ResponseEntity.status(HttpStatus.CREATED).body(ClientLeaseView.of(opening.lease(), opening.renewal()));
    }

    @PostMapping("/{client}/leases/{lease}/poll")
    @Operation(operationId = "pollCacheLease", summary = "Receive invalidations and renew a lease", description = """
            Confirms the invalidations up to `confirmed`, and returns those that follow. If there are none, the \
            request waits for half a second at most. Drop the copies that they name, discard the results of reads of \
            those entries that are in flight, and poll again at once: changes wait for that. After any error, drop \
            all copies, close the lease and open another. Any node accepts the request.""")
    ClientLeaseView poll(
            @Parameter(description = CLIENT, example = "billing-1") @PathVariable String client,
            @Parameter(description = LEASE) @PathVariable String lease,
            @RequestBody PollRequest body) {
        long confirmed = RequestInput.required("confirmed", body.confirmed());
        if (confirmed < 0) {
            throw ProblemException.badRequest("\"confirmed\" must be at least 0, not " + confirmed);
        }
        return ClientLeaseView.of(lease, leasing.poll(ClientLeaseOperations.holder(client, lease), confirmed));
    }

    @DeleteMapping("/{client}/leases/{lease}")
    @Operation(operationId = "closeCacheLease", summary = "Close a lease for keeping copies", description = """
            Drop all copies first: changes no longer wait for the client. Succeeds even if the lease has ended. Any \
            node accepts the request.""")
    ResponseEntity<Void> close(
            @Parameter(description = CLIENT, example = "billing-1") @PathVariable String client,
            @Parameter(description = LEASE) @PathVariable String lease) {
        leasing.close(ClientLeaseOperations.holder(client, lease));
        return ResponseEntity.noContent().build();
    }

    @GetMapping
    @Operation(operationId = "listCacheClients", summary = "List the clients that keep copies", description = """
            Lists the leases of clients on all nodes, with the number of copies under each. Nodes that do not answer \
            within half a second are listed in `unreachableNodes`.""")
    ClientsView list() {
        return ClientsView.of(leasing.list());
    }
}
