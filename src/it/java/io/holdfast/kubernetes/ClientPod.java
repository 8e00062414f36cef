package io.holdfast.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Yaml;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/** An application in the cluster that holds a lock, has stored a message, and can generate traffic through the Service. */
final class ClientPod {

    private static final String EXEC = "kubectl exec -n holdfast client -- ";

    private final OperatorShell shell;
    private final Yaml token;
    private String scheme = "http";
    private String credentials = "";

    /** Uses TLS and the admin key if the test has created them. */
    ClientPod(OperatorShell shell) {
        this.shell = shell;
        shell.run("""
                kubectl create -n holdfast -f kubernetes/client.yaml
                kubectl wait -n holdfast --for=condition=Ready pod/client --timeout=5m
                """);
        if (Files.exists(shell.directory().resolve("certs"))) {
            useTlsAndTheAdminKey();
        }
        send("PUT", "queues/traffic", "{}");
        send("PUT", "queues/stored", "{}");
        send("POST", "queues/stored/messages", "{}");
        token = send("POST", "locks/payroll/acquire", "{\"owner\":\"first\",\"ttl\":\"30m\"}")
                .at("token");
        assertThat(token.isThere()).isTrue();
    }

    void useTlsAndTheAdminKey() {
        shell.run("kubectl exec -i -n holdfast client -- tee /tmp/ca.pem <certs/ca.pem");
        scheme = "https";
        credentials = "--cacert /tmp/ca.pem -H \"X-Api-Key: $(kubectl get secret -n holdfast holdfast-keys"
                + " -o jsonpath='{.data.admin-key}' | base64 -d)\"";
    }

    /** Reads at the first pod, which would be the one to form a second cluster, and through the Service. */
    void assertDataIsIntact() {
        assertThat(request("holdfast-0.holdfast-peers", "locks/payroll", "").at("token"))
                .isEqualTo(token);
        var stats = get("queues/stored/stats");
        assertThat(stats.at("ready").number()).as("%s", stats).isOne();
    }

    /** Asserts that during the action every message is stored exactly once, and no other owner acquires the lock. */
    void underTraffic(Runnable action) {
        shell.run(EXEC
                + "sh -c 'sh /scripts/traffic \"$@\" >/tmp/statuses 2>/tmp/errors & until [ -s /tmp/statuses ]; do sleep 0.2; done'"
                + " sh %s %s".formatted(scheme, credentials));
        action.run();
        var rounds = shell.run(
                        EXEC + "sh -c 'touch /tmp/stop; while [ -e /tmp/stop ]; do sleep 0.2; done; cat /tmp/statuses'")
                .lines()
                .toList();

        assertThat(rounds)
                .as("statuses of each send and acquisition")
                .hasSizeGreaterThan(1)
                .containsOnly("201 409");
        assertThat(receiveAll())
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.rangeClosed(1, rounds.size()).boxed().toList());
        assertDataIsIntact();
    }

    private List<Integer> receiveAll() {
        var rounds = new ArrayList<Integer>();
        List<Yaml> batch;
        do {
            batch = send("POST", "queues/traffic/receive", "{\"max\":100,\"wait\":\"0s\",\"visibility\":\"10m\"}")
                    .at("messages")
                    .items();
            batch.forEach(message -> rounds.add(message.at("body.round").number()));
        } while (!batch.isEmpty());
        return rounds;
    }

    Yaml get(String path) {
        return request("holdfast", path, "");
    }

    private Yaml send(String method, String path, String body) {
        return request(
                "holdfast",
                path,
                "-X %s -H 'Idempotency-Key: %s' --json '%s'".formatted(method, UUID.randomUUID(), body));
    }

    private Yaml request(String host, String path, String options) {
        var response = shell.run(EXEC
                + "sh /scripts/request %s %s '%s://%s:8080/api/v1/%s'"
                        .formatted(credentials, options, scheme, host, path));
        assertThat(response).as(path).startsWith("20");
        return Yaml.parse(response.substring("200".length())).stream()
                .findFirst()
                .orElse(new Yaml(null));
    }
}
