package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.CERTIFICATE_EXPIRING;
import static io.holdfast.diagnosis.FindingCode.ERRORS_LOGGED;
import static io.holdfast.diagnosis.FindingCode.FILES_LOW;
import static io.holdfast.diagnosis.FindingCode.HEAP_LOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Tool;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.Jcmd;
import io.holdfast.harness.PackagedJar;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.testing.Authority;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/** Causes and repairs the findings about the heap, the files and the log of a process, which embedded nodes share. */
final class ProcessScenario {

    private static final String NODE = "n1";
    private static final String SUBJECT = "node n1";
    private static final int FILES_MAX = 1_024;

    private final ProcessCluster cluster;
    private final Authority authority;
    private final ClusterUser user;

    private ProcessScenario(ProcessCluster cluster, Authority authority, ClusterUser user) {
        this.cluster = cluster;
        this.authority = authority;
        this.user = user;
    }

    static void run(Path directory) throws IOException {
        var authority = Authority.of(directory, NODE);
        shortenLifetime(authority);
        var plan = ClusterPlan.of("process-findings", 1)
                .asProcesses()
                .withPeerTls(authority)
                .with("spring.ssl.bundle.pem.node.reload-on-update", true)
                .with("spring.ssl.bundle.watch.file.quiet-period", "1s")
                .with("holdfast.data-groups", 0)
                // The node rejects locks at about the usage that it reports, unless they are within their guaranteed
                // share. That share must be enough to fill the old generation.
                .with("holdfast.memory.state-percent", 80)
                .with("holdfast.diagnosis.event-window", "5s");
        try (var cluster = ProcessCluster.withoutRelays(plan);
                var user = new ClusterUser(cluster, "")) {
            try {
                new ProcessScenario(cluster, authority, user).run(plan.processJar());
            } catch (IOException | RuntimeException | AssertionError e) {
                cluster.keepArtifacts();
                throw e;
            }
        }
    }

    private static void shortenLifetime(Authority authority) {
        new Tool("sh").run("-ec", """
                cd "$0"
                echo subjectAltName=IP:127.0.0.1 >extensions
                openssl req -new -key n1-key.pem -subj /CN=n1 |
                  openssl x509 -req -days 5 -CA ca.pem -CAkey ca-key.pem -set_serial 1 -extfile extensions -out n1.pem
                """, authority.directory().toString());
    }

    private void run(PackagedJar jar) throws IOException {
        cluster.node(NODE).wrapProcess(List.of("sh", "-c", "ulimit -n " + FILES_MAX + " && exec \"$@\"", "sh"));
        // The old generation is small, so that it fills well before the locks exceed their guaranteed share.
        cluster.start(NODE, jar.withOption("-Xmx100m").withOption("-Xmn40m"));
        cluster.awaitReady();
        leakConnections();
        try (var _ = new Repeater(1, Duration.ofMillis(20), this::fillHeap)) {
            renewCertificate();
            user.awaitFinding(HEAP_LOW, SUBJECT, "-Xmx");
        }

        cluster.kill(NODE);
        cluster.start(NODE, jar);
        cluster.awaitReady();
        // A new process would not report the finding yet, so the figure that it depends on is checked too.
        Jcmd.run(cluster.pid(NODE), "GC.run");
        assertThat(oldGeneration("used_after_last_gc")).isBetween(0.01, 0.5);
        user.awaitGone(HEAP_LOW, SUBJECT);
    }

    private void leakConnections() throws IOException {
        var url = cluster.url(NODE);
        var sockets = new ArrayList<Socket>();
        double missing = 0.9 * FILES_MAX - user.metric(NODE, "process.files.open");
        try {
            while (sockets.size() < missing) {
                sockets.add(new Socket(url.getHost(), url.getPort()));
                // A connection without a request is closed after a few seconds.
                sockets.getLast()
                        .getOutputStream()
                        .write("GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                assertThat(sockets.getLast().getInputStream().read()).isEqualTo('H');
            }
            user.awaitFinding(FILES_LOW, SUBJECT, "Stop clients that leak connections");
        } finally {
            for (var socket : sockets) {
                socket.close();
            }
        }
        user.awaitGone(FILES_LOW, SUBJECT);
    }

    /** Acquires more locks until the old generation is full enough, and then has it collected. */
    private void fillHeap() {
        if (oldGeneration("used") < 0.87) {
            // One session cannot hold enough locks.
            var session = LockScenarios.session(user);
            var operations = Stream.generate(() -> UUID.randomUUID().toString().repeat(7))
                    .limit(256)
                    .map(lock -> LockScenarios.acquire(lock, session, lock, "X"))
                    .toList();
            user.tryPost("/locks/batch", Map.of("poll", "0s", "operations", operations));
        } else if (oldGeneration("used_after_last_gc") < 0.86) {
            Jcmd.run(cluster.pid(NODE), "GC.run");
        }
    }

    /** A figure of the serial collector's old generation, as a part of its maximum. */
    private double oldGeneration(String figure) {
        var pool = "?tag=id:Tenured%20Gen";
        return user.metric(NODE, "jvm.memory." + figure + pool) / user.metric(NODE, "jvm.memory.max" + pool);
    }

    /** The first attempt installs a truncated file. */
    private void renewCertificate() throws IOException {
        assertThat(user.awaitFinding(CERTIFICATE_EXPIRING, SUBJECT, "Issue a new one")
                        .summary())
                .contains("expires in");
        var certificate = authority.certificate(NODE);
        Files.writeString(certificate, Files.readString(certificate).substring(0, 200));
        user.awaitFinding(ERRORS_LOGGED, SUBJECT, "Read the ERROR lines");
        assertThat(cluster.logs(NODE)).contains(" ERROR ");

        Authority.of(authority.directory(), NODE);
        user.awaitGone(CERTIFICATE_EXPIRING, SUBJECT);
        user.awaitGone(ERRORS_LOGGED, SUBJECT);
    }
}
