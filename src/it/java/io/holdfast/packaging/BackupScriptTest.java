package io.holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.RecordingServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the nightly backup script used on Kubernetes and with Compose. */
@DisabledOnOs(OS.WINDOWS)
class BackupScriptTest {

    private static final Path SCRIPT = Path.of("k8s", "components", "backup", "save");

    @TempDir
    private Path backups;

    private RecordingServer node;

    @BeforeEach
    void start() throws IOException {
        node = new RecordingServer();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void backupFailsOverToTheNextNodeAndKeepsTheNewestFiles() throws Exception {
        for (var old : List.of("holdfast-20260101T000000Z.tar", "holdfast-20260102T000000Z.tar", "notes.txt")) {
            Files.writeString(backups.resolve(old), "old");
        }
        node.answers(503, "{}").answers(200, "archive");

        assertThat(save(node.url() + " " + node.url())).isZero();

        assertThat(node.requests()).hasSize(2).allSatisfy(request -> {
            assertThat(request.line()).isEqualTo("GET /api/v1/backup");
            assertThat(request.header("Authorization")).isEqualTo("Bearer hf_secret");
        });
        assertThat(files()).hasSize(3).contains("holdfast-20260102T000000Z.tar", "notes.txt");
        assertThat(backups.resolve(files().get(1))).content().isEqualTo("archive");
    }

    /** A node without the data redirects to one that has it. */
    @Test
    void aRedirectIsFollowed() throws Exception {
        node.answers(307, "{}", Map.of("Location", node.url() + "/there")).answers(200, "archive");

        assertThat(save(node.url())).isZero();

        assertThat(node.requests().getLast().header("Authorization")).isEqualTo("Bearer hf_secret");
        assertThat(backups.resolve(files().getFirst())).content().isEqualTo("archive");
    }

    @Test
    void failedBackupKeepsTheOldFiles() throws Exception {
        Files.writeString(backups.resolve("holdfast-20260101T000000Z.tar"), "old");
        node.answers(403, "{}");

        assertThat(save(node.url())).isEqualTo(1);

        assertThat(files()).containsExactly("holdfast-20260101T000000Z.tar");
    }

    private int save(String nodes) throws IOException, InterruptedException {
        var script = new ProcessBuilder("sh", SCRIPT.toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        script.environment().put("BACKUPS", backups.toString());
        script.environment().put("HOLDFAST_URL", nodes);
        script.environment().put("HOLDFAST_KEY", "hf_secret");
        script.environment().put("KEEP", "2");
        script.environment().put("no_proxy", "127.0.0.1");
        var process = script.start();
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return process.exitValue();
    }

    private List<String> files() throws IOException {
        try (Stream<Path> files = Files.list(backups)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }
}
