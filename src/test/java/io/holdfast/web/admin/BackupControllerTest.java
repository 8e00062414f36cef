package io.holdfast.web.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.ScriptedBackup;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

@EdgeTest
class BackupControllerTest {

    private static final String PATH = "/api/v1/backup";

    private final ScriptedBackup backup;
    private final int port;

    BackupControllerTest(
            @Autowired InMemoryCoordinationGroup consensus,
            @Autowired ScriptedBackup backup,
            @LocalServerPort int port) {
        this.backup = backup;
        this.port = port;
        consensus.lead();
    }

    /** Other tests call every read operation, including this one. */
    @AfterEach
    void giveWholeBackupsAgain() {
        backup.answer(0, false);
    }

    private HttpResponse<byte[]> get() throws IOException, InterruptedException {
        try (var client = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + PATH))
                    .build();
            return client.send(request, BodyHandlers.ofByteArray());
        }
    }

    @Test
    void theArchiveIsStreamed() throws Exception {
        backup.answer(3_000_000, false);

        var answer = get();

        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.body()).hasSize(3_000_000);
        assertThat(answer.headers().firstValue("Content-Type")).hasValue("application/x-tar");
        assertThat(backup.open()).isZero();
    }

    /** If the response ended normally, a client would mistake a partial backup for a complete one. */
    @Test
    void abortedBackupClosesTheConnection() {
        backup.answer(3_000_000, true);

        assertThatThrownBy(this::get).isInstanceOf(IOException.class);
        assertThat(backup.open()).isZero();
    }

    @Test
    void backupFailureBeforeStreamingReturnsAProblemResponse() throws Exception {
        backup.answer(100, true);

        assertThat(get().statusCode()).isEqualTo(503);
    }

    @Test
    void backupOfALeaderlessGroupReturnsAProblemResponse() {
        backup.refuse("data-1 has no leader");

        var refused = new Http(port).get(PATH);

        assertThat(refused.status()).isEqualTo(503);
        assertThat(refused.code()).isEqualTo("no-leader");
        assertThat(refused.detail()).contains("data-1 has no leader");
    }
}
