package io.holdfast.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.CommandTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupCommandsTest extends CommandTest {

    private static final String WHOLE =
            " is whole: billing, saved at 2026-12-22T10:00:00Z, with holdfast.data-groups=3.\n";

    private String archive;

    @BeforeEach
    void useTwoNodes() throws IOException {
        archive = Archives.whole();
        environment.put("HOLDFAST_URL", node.url() + "," + node.url());
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void backupIsSavedAndVerified() throws IOException {
        node.answers(503, "{\"detail\":\"no leader\"}").answers(200, archive);

        assertThat(run("backup save 'my backup'"))
                .isEqualTo(new Outcome(0, "Saved the cluster in my backup, " + archive.length() / 1024 + " KB.\n"));
        assertThat(run("backup verify 'my backup'")).isEqualTo(new Outcome(0, "my backup" + WHOLE));
        assertThat(run("backup inspect 'my backup'").output()).endsWith("GROUP         SIZE\ncoordination  1 KB\n");
        assertThat(run("backup restore 'my backup'").output()).contains("  holdfast.restore=/path/to/my backup\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(home.resolve("my backup"))))
                .isEqualTo("rw-------");
    }

    @Test
    void inspectionForReadingShowsTheInventory() {
        setInput(archive);

        assertThat(run("backup inspect - -o table").output()).isEqualTo("standard input" + WHOLE + """
                GROUP         SIZE
                coordination  5 B

                1 queue(s) with about 7 messages, 2 KiB; the largest:
                QUEUE  MESSAGES  SIZE   FULLY-COUNTED
                jobs   7         2 KiB  yes

                No caches.
                """);
    }

    @Test
    void truncatedOrDamagedBackupIsRejected() throws IOException {
        Files.writeString(home.resolve("short"), archive.substring(0, 2_048));
        Files.writeString(home.resolve("cut"), archive.substring(0, 600));
        Files.writeString(home.resolve("altered"), archive.replace("locks", "socks"));
        Files.writeString(home.resolve("renamed"), archive.replaceFirst("snapshot", "slapshot"));
        Files.writeString(home.resolve("text"), "a shopping list");

        assertThat(run("backup verify short").output()).contains("is truncated (its checksums are missing)");
        assertThat(run("backup verify cut").output()).contains("is truncated");
        assertThat(run("backup restore short").exitCode()).isOne();
        assertThat(run("backup verify altered").output()).contains("coordination/snapshot failed verification");
        assertThat(run("backup verify renamed").output()).contains("is damaged");
        assertThat(run("backup verify text").output()).contains("is not a backup");
        assertThat(run("backup restore text").output()).contains("is not a backup");
        assertThat(run("backup verify missing")).isEqualTo(new Outcome(1, "holdfast: cannot read the file missing\n"));
    }

    @Test
    void refusedBackupChangesNoFile() throws IOException {
        var earlier = Files.writeString(home.resolve("file.part"), "old");
        node.answers(403, "{\"detail\":\"this needs the role admin\"}");

        assertThat(run("backup save file"))
                .isEqualTo(new Outcome(77, "holdfast: nothing was saved: this needs the role admin\n"));
        assertThat(run("backup save file.part").output()).contains("already exists: choose another file name");

        assertThat(home.toFile().list()).containsExactly("file.part");
        assertThat(earlier).hasContent("old");
    }

    @Test
    void interruptedDownloadStartsAgainAtTheNextNode() {
        node.truncates(archive + "more", Map.of()).answers(200, archive);

        assertThat(run("backup save file").exitCode()).isZero();

        assertThat(home.resolve("file")).hasContent(archive);
    }

    @Test
    void responseThatIsNoBackupIsNotSaved() {
        node.answers(200, "<html>").answers(200, "<html>");

        assertThat(run("backup save file").output()).contains("nothing was saved", "is not a backup");
        assertThat(home).isEmptyDirectory();
    }

    @Test
    void streamedBackupNeverContainsAnErrorResponse() {
        node.answers(503, "{\"detail\":\"no leader\"}")
                .answers(200, "backup.json\0rest")
                .answers(403, "{\"detail\":\"no\"}");

        assertThat(run("backup save -")).isEqualTo(new Outcome(0, "backup.json\0rest"));
        assertThat(run("backup save -")).isEqualTo(new Outcome(77, "holdfast: nothing was saved: no\n"));
    }

    @Test
    void interruptedBackupStreamFailsWithoutARetry() {
        node.truncates("backup.json", Map.of());

        var saved = run("backup save -");

        assertThat(saved.exitCode()).isOne();
        assertThat(saved.output()).startsWith("backup.jsonholdfast: ").contains("incomplete");
        assertThat(node.requests()).hasSize(1);
    }

    @Test
    void savingFromDiskNeedsTheServersJar() {
        environment.put("HOLDFAST_JAR", "missing.jar");

        assertThat(run("backup save --from-disk data file").output()).contains("missing.jar does not exist");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "backup",
                "backup save",
                "backup save a b",
                "backup save - -o json",
                "backup save --drop-from",
                "backup save --from-disk file",
                "backup save file --drop-from data-0:1",
                "backup save --from-disk data - --drop-from data-0:1",
                "backup restore",
                "backup restore file --nodes 3"
            })
    void invalidArgumentsSendNoRequest(String command) {
        assertThat(run(command).exitCode()).isEqualTo(2);
        assertThat(node.requests()).isEmpty();
    }
}
