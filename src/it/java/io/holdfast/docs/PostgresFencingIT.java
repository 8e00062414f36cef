package io.holdfast.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.fixture.SharedCluster;
import io.holdfast.testing.Eventually;
import io.holdfast.web.Http;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the SQL of the fencing guide on PostgreSQL, with the tokens of an expired lock holder and its successor. */
@DisabledOnOs(OS.WINDOWS)
@Order(SharedCluster.LAST)
@Tag(Lane.INTERFACES)
class PostgresFencingIT {

    private static final String STALE_TOKEN = "HF001";
    private static final String COMMIT = "COMMIT;";

    private static PostgresServer postgres;
    private static String schema;
    private static String withdrawal;
    private static String oldToken;
    private static String newToken;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        postgres = new PostgresServer(directory);
        var blocks = Pattern.compile("(?s)```sql\n(.*?)```")
                .matcher(Files.readString(Path.of("docs/guides/fencing-postgresql.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
        assertThat(blocks).hasSize(3);
        schema = blocks.get(0) + blocks.get(1);
        withdrawal = blocks.get(2);

        var http = new Http(SharedCluster.launcher().httpPort(1));
        oldToken = acquireUntilExpiry(http, "alice");
        newToken = acquireUntilExpiry(http, "bob");
    }

    private static String acquireUntilExpiry(Http http, String owner) {
        var lock = "/api/v1/locks/accounts%2F7";
        var body = "{\"owner\":\"%s\",\"ttl\":\"2s\"}".formatted(owner);
        var grant = http.post(lock + "/acquire", body, "Holdfast-Routing", "forward");
        assertThat(grant.status()).as(grant.text()).isEqualTo(200);
        Eventually.until(() -> http.get(lock).text().contains("\"FREE\""));
        return grant.string("token");
    }

    @AfterAll
    static void stop() {
        if (postgres != null) {
            postgres.close();
        }
    }

    @BeforeEach
    void createSchema() {
        postgres.query("DROP SCHEMA public CASCADE; CREATE SCHEMA public; " + schema);
    }

    @Test
    void oldTokenIsAcceptedOnlyUntilTheSuccessorWrites() throws IOException {
        assertThat(commit(withdraw(oldToken))).isEmpty();
        assertThat(commit(withdraw(newToken))).isEmpty();
        assertThat(commit(withdraw(oldToken))).contains(STALE_TOKEN);
        assertThat(balance()).isEqualTo("800");
    }

    @Test
    void holderCanWriteRepeatedlyWithOneToken() throws IOException {
        assertThat(commit(withdraw(newToken))).isEmpty();
        assertThat(commit(withdraw(newToken))).isEmpty();
        assertThat(balance()).isEqualTo("800");
    }

    @Test
    void oldTokenIsRejectedAfterWaitingForTheSuccessorsTransaction() throws IOException {
        assertThat(overlap(newToken, oldToken)).contains(STALE_TOKEN);
        assertThat(balance()).isEqualTo("900");
    }

    @Test
    void successorWaitsForATransactionThatHasPassedTheCheck() throws IOException {
        assertThat(overlap(oldToken, newToken)).isEmpty();
        assertThat(balance()).isEqualTo("800");
    }

    /** Starts a second withdrawal before the first commits, and returns the errors of the second. */
    private static String overlap(String firstToken, String secondToken) throws IOException {
        var first = withdraw(firstToken);
        awaitConnection("state = 'idle in transaction' AND query LIKE 'UPDATE%'");
        var second = withdraw(secondToken);
        awaitConnection("wait_event_type = 'Lock' AND query LIKE 'CALL%'");
        assertThat(commit(first)).isEmpty();
        return commit(second);
    }

    private static void awaitConnection(String condition) {
        Eventually.until(() -> !postgres.query("SELECT pid FROM pg_stat_activity WHERE " + condition)
                .isEmpty());
    }

    /** Sends the guide's transaction without committing it. */
    private static Process withdraw(String token) throws IOException {
        var psql = postgres.connect("token=" + token);
        psql.outputWriter(UTF_8)
                .append(withdrawal, 0, withdrawal.indexOf(COMMIT))
                .flush();
        return psql;
    }

    /** Ends the transaction and returns its errors. */
    private static String commit(Process psql) throws IOException {
        psql.outputWriter(UTF_8).append(COMMIT).close();
        return new String(psql.getInputStream().readAllBytes(), UTF_8);
    }

    private static String balance() {
        return postgres.query("SELECT balance FROM account");
    }
}
