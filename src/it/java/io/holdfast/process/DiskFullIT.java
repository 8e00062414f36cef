package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.DIAGNOSIS_INCOMPLETE;
import static io.holdfast.diagnosis.FindingCode.DISK_FULL;
import static io.holdfast.diagnosis.FindingCode.DISK_LOW;
import static io.holdfast.diagnosis.FindingCode.MAJORITY_LOST;
import static io.holdfast.diagnosis.FindingCode.NODE_DOWN;
import static io.holdfast.diagnosis.FindingCode.NODE_NOT_FOLLOWING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.diagnosis.DiagnosisProbe;
import io.holdfast.diagnosis.FindingScenario;
import io.holdfast.fixture.Lane;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.testing.Eventually;
import io.holdfast.workload.QueueJobs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A node whose disk is full exits, and the others stay available. It resumes with a larger disk, and rejoins with an
 * empty one.
 */
@Timeout(600)
@Tag(Lane.STORAGE)
class DiskFullIT {

    private static final String QUEUE = "/api/v1/queues/jobs";
    private static final String SMALL = "100m";
    private static final String LARGE = "1g";
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int EXIT_DATA_REFUSED = 74;
    private static final int BATCH = 20;
    /** Random letters and digits, because repetitive data would be compressed. */
    private static final String PADDING = new Random(1)
            .ints(60_000, 0, 36)
            .mapToObj(digit -> Character.toString(Character.forDigit(digit, 36)))
            .collect(Collectors.joining());

    /** At 1.2 MB per batch, this exceeds the small disk. */
    private static final int BATCHES_MAX = 200;

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    private ProcessCluster cluster;
    private HttpApi http;
    private Path disk;

    @BeforeEach
    void open() throws IOException, InterruptedException {
        cluster = ARTIFACTS.of(ProcessCluster.open(ClusterPlan.of("disk-full", 3)));
        http = new HttpApi(cluster::url, Duration.ofSeconds(10));
        cluster.stop("n3");
        cluster.wipe("n3");
        var data = cluster.dataDirectory("n3");
        Files.createDirectories(data);
        boolean isMounted = run("mount", "-t", "tmpfs", "-o", "size=" + SMALL, "tmpfs", data.toString());
        assumeTrue(isMounted || "required".equals(System.getProperty("holdfast.powercuts")), "cannot mount here");
        assertThat(isMounted).as("the small disk is mounted").isTrue();
        disk = data;
        cluster.start("n3");
        cluster.awaitReady("n3");
    }

    @AfterEach
    void close() {
        http.close();
        if (disk != null) {
            takeDiskAway();
        }
    }

    /** The background threads of an embedded node can outlive it briefly, and keep the disk busy. */
    private void takeDiskAway() {
        cluster.killIfRunning("n3");
        var full = disk;
        disk = null;
        Eventually.within(TIMEOUT, () -> run("umount", full.toString()));
    }

    private static boolean run(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
    }

    @Test
    @FindingScenario({DISK_LOW, DISK_FULL, NODE_DOWN})
    void clusterStaysAvailableAndLosesNothingWhenOneDiskFills() throws IOException, InterruptedException {
        var diagnosis = new DiagnosisProbe(http, "n1");
        assertLackOfSpaceIsReported(diagnosis);
        var jobs = new QueueJobs(http, QUEUE);
        jobs.define(3);
        var sent = new ArrayList<String>();
        for (int batch = 0; batch < BATCHES_MAX && cluster.isRunning("n3"); batch++) {
            sent.addAll(jobs.send(1, BATCH, PADDING));
        }
        Eventually.until(TIMEOUT, "n3 to exit", () -> cluster.isRunning("n3"), running -> !running);
        assertThat(cluster.exitCode("n3")).hasValue(EXIT_DATA_REFUSED);
        assertThat(cluster.logs("n3")).containsAnyOf(" is full: ", "No space left on device");
        sent.addAll(jobs.send(2, BATCH, PADDING));
        var report = diagnosis.awaitReportWith(NODE_DOWN, "node n3").assertWithout(MAJORITY_LOST, NODE_NOT_FOLLOWING);
        assertThat(report.missing()).contains("n3");
        assertThat(report.find(DIAGNOSIS_INCOMPLETE, "node n3")).isEmpty();

        assertThat(run("mount", "-o", "remount,size=" + LARGE, disk.toString())).isTrue();
        cluster.start("n3");
        cluster.awaitReady("n3", TIMEOUT);
        sent.addAll(jobs.send("n3", 2, BATCH, PADDING));
        diagnosis.awaitGone(NODE_DOWN);

        takeDiskAway();
        cluster.wipe("n3");
        cluster.start("n3");
        cluster.awaitReady("n3", TIMEOUT);
        // Accepted only after every group has readmitted n3; without it there is no majority.
        sent.addAll(jobs.send("n3", 10, BATCH, PADDING));
        cluster.kill("n1");
        cluster.awaitLeaderOtherThan("n1");

        assertThat(jobs.receive(Integer.MAX_VALUE).stream().sorted().toList())
                .isEqualTo(sent.stream().sorted().toList());
    }

    /** The reserve of the small disk is 16 MB, and the disk is low below 33 MB. */
    private void assertLackOfSpaceIsReported(DiagnosisProbe diagnosis) throws IOException {
        var unrelated = disk.resolve("unrelated");
        fill(unrelated, 25);
        diagnosis.awaitFinding(DISK_LOW, "node n3");

        fill(unrelated, 12);
        assertThat(diagnosis.awaitReportWith(DISK_FULL, "node n3").find(DISK_LOW, "node n3"))
                .isEmpty();

        Files.delete(unrelated);
        diagnosis.awaitGone(DISK_FULL, "node n3");
        diagnosis.awaitGone(DISK_LOW, "node n3");
    }

    private void fill(Path file, long freeMegabytes) throws IOException {
        var bytes = new byte[(int) (disk.toFile().getUsableSpace() - (freeMegabytes << 20))];
        Files.write(file, bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
