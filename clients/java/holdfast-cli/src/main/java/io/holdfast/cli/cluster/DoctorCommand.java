package io.holdfast.cli.cluster;

import io.holdfast.cli.core.Build;
import io.holdfast.cli.core.Cluster;
import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Connection;
import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Formats;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Problem;
import io.holdfast.cli.core.Target;
import io.holdfast.client.ApiRequest;
import io.holdfast.client.HoldfastException;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** Makes the checks that only a client can make, and prints the cluster's own findings. */
public final class DoctorCommand {

    private static final Duration TIMEOUT = Duration.ofSeconds(6);

    private final Invocation invocation;
    private final Connection connection;
    private final Checklist checks;
    private boolean isKeyRejected;

    public DoctorCommand(Invocation invocation) {
        this.invocation = invocation;
        connection = invocation.connection();
        checks = new Checklist(invocation.output());
    }

    @Command(
            name = "doctor",
            description = "check addresses, certificates, clocks and the key, and show the findings with remedies")
    public int doctor() throws IOException, InterruptedException {
        var reached = connection.nodes().stream()
                .filter(url -> new AddressCheck(connection, checks, url, url, "correct the URL").run(false))
                .toList();
        if (reached.isEmpty()) {
            return CommandFailure.UNREACHABLE;
        }
        try (var client = connection.withNodes(reached).builder().build()) {
            check(new Cluster(client, invocation));
        }
        if (isKeyRejected) {
            return CommandFailure.DENIED;
        }
        return checks.hasFailed() ? CommandFailure.FAILED : 0;
    }

    private void check(Cluster cluster) throws IOException, InterruptedException {
        var caller = read(cluster, Target.of("me").request("GET").within(TIMEOUT), "determine your identity");
        if (caller == null) {
            return;
        }
        checkCaller(caller);
        checkVersion(caller);
        var status = read(cluster, Target.of("cluster").request("GET").within(TIMEOUT), "read the cluster status");
        if (status == null) {
            return;
        }
        checkAdvertisedUrls(status);
        var diagnosis = read(cluster, Diagnosis.request(), "read the diagnosis");
        if (diagnosis != null && diagnosis.has("status")) {
            Diagnosis.print(diagnosis, checks, invocation);
        } else if (diagnosis != null) {
            checks.fail("cannot read the diagnosis (" + known(diagnosis, "detail") + ")");
        }
    }

    /** Returns the response, or fails the check and returns null. */
    private @Nullable Document read(Cluster cluster, ApiRequest request, String purpose) throws InterruptedException {
        Problem problem;
        try {
            var response = cluster.send(request);
            if (response.isSuccess()) {
                return response.json();
            }
            problem = Problem.of(response);
        } catch (HoldfastException e) {
            problem = Problem.of(e);
        }
        var reason = problem.reason(invocation.self());
        isKeyRejected = problem.status() == 401;
        checks.fail(
                isKeyRejected
                        ? "the key was rejected (" + reason + "): specify another with --key-file or HOLDFAST_KEY"
                        : "cannot " + purpose + " (" + reason + ")");
        return null;
    }

    private void checkCaller(Document caller) {
        if (caller.isTrue("authenticationRequired")) {
            checks.ok("you are " + caller.text("principal") + ", with the role " + caller.text("role")
                    + (caller.has("rules.0") ? ", restricted to " + caller.text("rules.*") : ""));
        } else {
            checks.ok("the cluster requires no authentication, so every caller has full access");
        }
        long remaining = caller.number("remainingMillis");
        if (caller.has("remainingMillis") && remaining < AddressCheck.RENEWAL.toMillis()) {
            checks.warn("your key expires in " + Formats.duration(remaining) + ": create its successor with "
                    + invocation.self() + " keys create");
        }
    }

    /** Clients and servers of different releases work together, so a difference is no failure. */
    private void checkVersion(Document server) throws IOException {
        var version = Build.read().version();
        if (server.text("version").equals(version) && server.number("featureLevel") == Build.FEATURE_LEVEL) {
            checks.ok("this client has the server's version, " + version);
        } else {
            checks.note(
                    "this client has version %s and feature level %d, and the server has version %s and feature level %s"
                            .formatted(
                                    version,
                                    Build.FEATURE_LEVEL,
                                    known(server, "version"),
                                    known(server, "featureLevel")));
        }
    }

    private static String known(Document server, String field) {
        return server.has(field) ? server.text(field) : "unknown";
    }

    /** A single node never redirects, so its URL does not matter. */
    private void checkAdvertisedUrls(Document cluster) {
        if (!cluster.has("nodes.1")) {
            return;
        }
        for (var node : cluster.list("nodes")) {
            var url = node.text("client").replaceFirst("/+$", "");
            if (node.text("state").equals("ALIVE")
                    && !node.text("standing").equals("REMOVED")
                    && !connection.nodes().contains(url)) {
                var remedy = "correct its URL in the member list, or set holdfast.routing=forward";
                new AddressCheck(connection, checks, node.text("node") + " at " + url, url, remedy)
                        .run(cluster.isTrue("forwarding"));
            }
        }
    }
}
