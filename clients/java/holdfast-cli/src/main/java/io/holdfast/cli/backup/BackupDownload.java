package io.holdfast.cli.backup;

import static io.holdfast.cli.core.CommandFailure.failed;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Problem;
import io.holdfast.cli.core.Target;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import javax.net.ssl.SSLHandshakeException;

/** Downloads a backup from the first node that delivers one. The client is not used, because it buffers responses. */
final class BackupDownload {

    /** There is no overall timeout, because the duration depends on the amount of data. */
    private static final Duration SILENCE_MAX = Duration.ofMinutes(5);

    private static final Set<Integer> TRY_NEXT_NODE = Set.of(500, 502, 503, 504);
    private static final int BUFFER_BYTES = 1 << 16;

    private final Invocation invocation;
    private Problem problem = outage("no node responds");
    private long received;

    BackupDownload(Invocation invocation) {
        this.invocation = invocation;
    }

    /** Tries another node only while nothing has been written. */
    void toOutput() {
        for (var node : invocation.connection().nodes()) {
            if (receive(node, invocation.output()::write)) {
                return;
            }
            if (received > 0) {
                throw failed("the backup was interrupted: discard the output, which is incomplete");
            }
        }
        throw failure();
    }

    /** Writes a temporary file, which only its owner can read, and renames it when it is complete. */
    void toFile(Path file) throws IOException {
        var nodes = invocation.connection().nodes();
        Path partial;
        try {
            partial = Files.createTempFile(file.toAbsolutePath().getParent(), file.getFileName() + ".part.", "");
        } catch (IOException e) {
            throw failed("cannot write " + file + " (" + CommandFailure.describe(e) + ")");
        }
        partial.toFile().deleteOnExit();
        try {
            for (var node : nodes) {
                if (receive(node, partial)) {
                    Files.move(partial, file);
                    return;
                }
            }
            throw failure();
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private boolean receive(String node, Path file) throws IOException {
        try (var out = Files.newOutputStream(file)) {
            return receive(node, bytes -> {
                try {
                    out.write(bytes);
                } catch (IOException e) {
                    throw failed("nothing was saved: " + CommandFailure.describe(e));
                }
            });
        }
    }

    /** Returns whether the node has delivered a whole archive. Ends the command if no other node would do better. */
    private boolean receive(String node, Consumer<byte[]> sink) {
        try {
            var http = invocation.connection().open(node, Target.of("backup").encoded(), SILENCE_MAX);
            http.setRequestProperty("Holdfast-Routing", "forward");
            int status = http.getResponseCode();
            if (status == HttpURLConnection.HTTP_OK) {
                return copy(node, http, sink);
            }
            try (var error = http.getErrorStream()) {
                var body = error == null ? new byte[0] : error.readNBytes(BUFFER_BYTES);
                problem = new Problem(status, body);
            }
            if (new String(problem.body(), UTF_8).contains("requires TLS")) {
                problem = outage(node + " requires TLS: use https:// in its URL");
            } else if (TRY_NEXT_NODE.contains(status)) {
                problem = outage(problem.reason(invocation.self()));
            } else {
                throw failure();
            }
        } catch (SSLHandshakeException _) {
            problem = outage(node + " has an untrusted or expired certificate: specify its CA with --ca or HOLDFAST_CA,"
                    + " or run " + invocation.self() + " doctor");
        } catch (IOException e) {
            if (received > 0) {
                problem = outage("the download was interrupted (" + CommandFailure.describe(e) + ")");
            }
        }
        return false;
    }

    private boolean copy(String node, HttpURLConnection http, Consumer<byte[]> sink) throws IOException {
        received = 0;
        try (var body = new BufferedInputStream(http.getInputStream())) {
            if (!BackupArchive.begins(body)) {
                problem = outage("the response of " + node + " is not a backup");
                return false;
            }
            var buffer = new byte[BUFFER_BYTES];
            for (int count; (count = body.read(buffer)) >= 0; received += count) {
                sink.accept(Arrays.copyOf(buffer, count));
            }
        }
        if (received < http.getContentLengthLong()) {
            throw new IOException("the response is incomplete");
        }
        return true;
    }

    private CommandFailure failure() {
        return problem.report(invocation, "nothing was saved");
    }

    private static Problem outage(String detail) {
        return new Problem(0, Document.write(Map.of("detail", detail)).getBytes(UTF_8));
    }
}
