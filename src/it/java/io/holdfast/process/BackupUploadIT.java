package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;

import io.holdfast.fixture.Lane;
import io.holdfast.fixture.Tool;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.testing.Yaml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Runs the commands of the chart's backup job against a local S3 server, with directories in place of volumes. */
@Tag(Lane.STORAGE)
class BackupUploadIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String DESTINATION = "offsite:my-bucket/holdfast";
    private static final String OLDER = "holdfast-20200101T000000Z.tar";
    private static final String ENTRY = "/api/v1/caches/users/entries/ann";

    private static Yaml pod;
    private static String saveScript;

    @TempDir
    private Path work;

    private Process storage;

    private final List<String> secret = new ArrayList<>();
    private Path backups;

    @BeforeAll
    static void renderJob() {
        var helm = new Tool("helm");
        helm.isNeeded();
        new Tool("rclone").isNeeded();
        var values = "secure.enabled=false,backup.enabled=true,backup.upload.destination=" + DESTINATION;
        for (var object :
                Yaml.parse(helm.run("template", "k8s/chart", "-s", "templates/backup.yaml", "--set", values))) {
            var kind = object.at("kind").text();
            if (kind.equals("CronJob")) {
                pod = object.at("spec.jobTemplate.spec.template.spec");
            } else if (kind.equals("ConfigMap")) {
                saveScript = object.at("data.save").text();
            }
        }
    }

    @BeforeEach
    void startStorage() throws IOException {
        backups = Files.createDirectory(work.resolve("backups"));
        Files.writeString(Files.createDirectories(work.resolve("etc/backup")).resolve("save"), saveScript);
        var buckets = Files.createDirectories(work.resolve("s3/my-bucket")).getParent();
        var address = "127.0.0.1:" + Ports.free();
        var log = work.resolve("s3.log").toFile();
        storage = new ProcessBuilder(
                        "rclone",
                        "serve",
                        "s3",
                        "--addr",
                        address,
                        "--auth-key=my-key-id,my-secret",
                        buckets.toString())
                .redirectError(log)
                .start();
        Eventually.until(TIMEOUT, "the S3 server", () -> contentOf(log), text -> text.contains("http://" + address));

        Files.readAllLines(Path.of("docs/operate/backup.md")).stream()
                .filter(line -> line.startsWith("RCLONE_CONFIG_") && !line.contains("_ENDPOINT="))
                .forEach(secret::add);
        secret.add("RCLONE_CONFIG_OFFSITE_ENDPOINT=http://" + address);
        secret.add("RCLONE_LOW_LEVEL_RETRIES=1");
        secret.add("AWS_EC2_METADATA_DISABLED=true");
    }

    @AfterEach
    void stopStorage() throws InterruptedException {
        storage.destroyForcibly().waitFor();
    }

    @Test
    void uploadedBackupRestoresACluster() {
        try (var cluster = ProcessCluster.open(plan("uploaded"));
                var http = new HttpApi(cluster::url, TIMEOUT)) {
            successful(() -> http.put("n1", "/api/v1/caches/users", Map.of(), "cache"));
            successful(() -> http.put("n1", ENTRY, Map.of("city", "Oslo"), "entry"));
            run(List.of("HOLDFAST_URL=" + cluster.url("n1"), "BACKUPS=" + backups), commandOf("initContainers[0]"));
        }
        upload();

        var archive = work.resolve("backup.tar");
        run(secret, List.of("rclone", "copyto", DESTINATION + "/" + uploaded().getFirst(), archive.toString()));

        try (var cluster = ProcessCluster.open(plan("downloaded").with("holdfast.restore", archive));
                var http = new HttpApi(cluster::url, TIMEOUT)) {
            assertThat(successful(() -> http.get("n1", ENTRY)).path("city").asString())
                    .isEqualTo("Oslo");
        }
    }

    @Test
    void rejectedUploadFailsAndTheNextOneCatchesUpWithoutDeleting() throws IOException {
        var newer = OLDER.replace("2020", "2021");
        Files.writeString(backups.resolve(OLDER), "older");
        secret.add("RCLONE_CONFIG_OFFSITE_SECRET_ACCESS_KEY=wrong");
        assertThatThrownBy(this::upload).hasMessageContaining("StatusCode: 403");

        secret.removeLast();
        Files.writeString(backups.resolve(newer), "newer");
        Files.writeString(backups.resolve("unfinished"), "partial");
        upload();
        Files.delete(backups.resolve(OLDER));
        upload();

        assertThat(uploaded()).containsExactlyInAnyOrder(OLDER, newer);
    }

    @Test
    void uploadFailsWithoutItsServerOrSecret() throws Exception {
        Files.writeString(backups.resolve(OLDER), "older");

        stopStorage();
        assertThatThrownBy(this::upload).hasMessageContaining("connection refused");
        secret.clear();
        assertThatThrownBy(this::upload).hasMessageContaining("didn't find section");
    }

    private void upload() {
        run(secret, commandOf("containers[0]"));
    }

    private List<String> uploaded() {
        return run(secret, List.of("rclone", "lsf", DESTINATION)).lines().toList();
    }

    private List<String> commandOf(String container) {
        var mounts = pod.at(container + ".volumeMounts").items().stream()
                .map(mount -> mount.at("mountPath").text())
                .toList();
        return pod.at(container + ".command").items().stream()
                .map(Yaml::text)
                .map(word -> mounts.stream().anyMatch(word::startsWith) ? work + word : word)
                .toList();
    }

    private String run(List<String> variables, List<String> command) {
        var arguments = new ArrayList<>(List.of("-i", "PATH=" + System.getenv("PATH"), "HOME=" + work));
        arguments.addAll(variables);
        arguments.addAll(command);
        return new Tool("env").run(arguments.toArray(String[]::new));
    }

    private static ClusterPlan plan(String name) {
        return ClusterPlan.of(name, 1).with("holdfast.data-groups", 1);
    }

    private static JsonNode successful(Supplier<Reply> request) {
        var reply = Eventually.until(
                TIMEOUT, "success", request, one -> one instanceof Answered answer && answer.status() / 100 == 2);
        return ((Answered) reply).body();
    }
}
