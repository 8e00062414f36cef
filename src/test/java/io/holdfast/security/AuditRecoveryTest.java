package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;

import io.holdfast.testing.Eventually;
import io.holdfast.web.ProblemException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

class AuditRecoveryTest {

    @Test
    void recordedOperationsAreRefusedUntilTheFileCanBeWrittenAgain(@TempDir Path directory) throws IOException {
        var trail = new AuditTrail(new AuditFile(directory, "n1", 1, 1), Clock.systemUTC());
        var rotated = Files.createDirectory(directory.resolve("audit.1.jsonl"));
        trail.start();
        try {
            trail.end(begin(trail, "POST", "acquireLock"), new MockHttpServletResponse());
            Eventually.until(() -> trail.failure() != null);

            assertThatThrownBy(() -> begin(trail, "POST", "acquireLock")).isInstanceOf(ProblemException.class);
            assertThatThrownBy(() -> begin(trail, "GET", "getBackup")).isInstanceOf(ProblemException.class);
            begin(trail, "POST", "keepSessionAlive");
            begin(trail, "GET", "getLock");

            Files.delete(rotated);
            Eventually.until(() -> trail.failure() == null);
            var first = Files.readString(rotated);
            assertThat(first).hasLineCount(1);
            trail.end(begin(trail, "POST", "releaseLock"), new MockHttpServletResponse());
            trail.stop();
            assertThat(rotated).content().contains("releaseLock", AuditFile.hash(first));
        } finally {
            trail.stop();
        }
    }

    @Test
    void hungWriteIsReportedWhileTheQueueStillAcceptsRecords() throws IOException {
        var file = mock(AuditFile.class);
        var repair = new CompletableFuture<Boolean>();
        doAnswer(_ -> repair.join()).when(file).append(any());
        var trail = new AuditTrail(file, Clock.systemUTC());
        trail.start();
        try {
            trail.end(begin(trail, "POST", "acquireLock"), new MockHttpServletResponse());

            Eventually.until(() -> trail.failure() != null);
            begin(trail, "POST", "acquireLock");
        } finally {
            repair.complete(true);
            trail.stop();
        }
        assertThat(trail.failure()).isNull();
    }

    private static MockHttpServletRequest begin(AuditTrail trail, String method, String operation) {
        var request = new MockHttpServletRequest(method, "/");
        trail.begin(request, operation);
        return request;
    }
}
