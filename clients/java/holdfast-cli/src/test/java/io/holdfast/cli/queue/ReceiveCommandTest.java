package io.holdfast.cli.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.CommandTest;
import io.holdfast.cli.Program;
import io.holdfast.cli.RecordingServer;
import io.holdfast.cli.RecordingServer.Request;
import io.holdfast.cli.core.Shell;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the receiving of one message, and of all that follow. */
@DisabledOnOs(OS.WINDOWS)
class ReceiveCommandTest extends CommandTest {

    private static final String RECEIVE = "POST /api/v1/queues/q/receive";
    private static final String RECEIPTS = "/api/v1/queues/q/receipts/";
    private static final String GONE = "{\"code\":\"queue-unknown\",\"detail\":\"gone\"}";
    private static final String WAITING_JOB = " -- sh -c 'touch started; until [ -e finish ]; do sleep 0.02; done'";
    private static final int SIGTERM = 15;

    @Test
    void visibilityIsLeftToTheQueueUnlessItIsGiven() {
        node.answers(204, "").answers(204, "");

        assertThat(run("queue receive q")).isEqualTo(new Outcome(75, ""));
        run("queue receive q --visibility 2m");

        assertThat(node.requests())
                .extracting(Request::body)
                .satisfiesExactly(
                        body -> assertThat(body).contains("\"consumer\":\"cli-").doesNotContain("visibility"),
                        body -> assertThat(body).contains("\"visibility\":\"120000ms\""));
    }

    @Test
    void messageThatIsNotAcknowledgedIsPrintedWithItsReceipt() {
        node.answers(200, messages("a"));

        assertThat(run("queue receive q")).isEqualTo(new Outcome(0, "areceipt: r-a\n"));
        assertThat(node.requests()).hasSize(1);
    }

    @Test
    void messageIsProcessedByACommand() {
        node.answers(200, """
                {"messages":[{"id":"0-1","receipt":"r-1","fence":"7","attempt":2,"body":"say \\"it\\"",
                              "attributes":{"subject":"a\\u0000b"}}]}""").answers(204, "");

        var done = run("queue receive --wait 08s -- '-a/b 50%' -- sh -c '{ cat; env | grep ^HOLDFAST_; } >seen'");

        assertThat(done).isEqualTo(new Outcome(0, ""));
        assertThat(home.resolve("seen"))
                .content()
                .startsWith("say \"it\"")
                .contains("_MESSAGE=0-1\n", "_QUEUE=-a/b 50%\n", "_FENCE=7\n", "_ATTEMPT=2\n", "_SUBJECT=ab\n");
        assertThat(node.requests())
                .extracting(Request::line)
                .containsExactly(
                        "POST /api/v1/queues/-a%2Fb%2050%25/receive",
                        "DELETE /api/v1/queues/-a%2Fb%2050%25/receipts/r-1");
    }

    @Test
    void failureOfTheCommandIsReportedAndReturned() {
        node.answers(200, messages("a"));

        assertThat(run("queue receive q -- sh -c 'exit 3'").exitCode()).isEqualTo(3);

        var report = node.requests().getLast();
        assertThat(report.line()).isEqualTo("POST " + RECEIPTS + "r-a/fail");
        assertThat(report.body()).isEqualTo("{\"reason\":\"exit 3\"}");
    }

    @Test
    void commandNeedNotReadALargeMessage() {
        node.answers(200, messages("a").replace("\"body\":\"a\"", "\"body\":\"" + "x".repeat(1 << 20) + "\""));

        assertThat(run("queue receive q -- true")).isEqualTo(new Outcome(0, ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--ack", "-- sh -c 'cat >seen'"})
    void truncatedResponseIsRetriedWithTheSameKey(String handling) throws IOException {
        node.truncates(messages("part"), Map.of()).answers(200, messages("whole"));

        var outcome = run("queue receive q " + handling);

        var seen = handling.equals("--ack") ? outcome.output() : Files.readString(home.resolve("seen"));
        assertThat(seen).isEqualTo("whole");
        assertThat(outcome.exitCode()).isZero();
        var requests = node.requests();
        assertThat(requests.get(1).header("Idempotency-key"))
                .isNotEmpty()
                .isEqualTo(requests.getFirst().header("Idempotency-key"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cat",
                "other -- cat",
                "--ack -- cat",
                "--wait soon",
                "--visibility 5",
                "--follow",
                "--follow --ack -- cat",
                "--follow --ack --wait 1s"
            })
    void invalidArgumentsAreRefused(String arguments) {
        assertThat(run("queue receive q " + arguments).exitCode()).isEqualTo(2);
        assertThat(node.requests()).isEmpty();
    }

    @Test
    void followerAcknowledgesABatchWithItsNextReceive() {
        node.answers(200, messages("a", "b")).answers(404, GONE);

        var outcome = run("queue receive q --follow --ack");

        assertThat(outcome.exitCode()).isOne();
        assertThat(outcome.output()).startsWith("a\nb\nholdfast: stopped receiving from q: gone");
        assertThat(node.requests().get(1).body()).contains("\"acks\":[\"r-a\",\"r-b\"]", "\"receive\":");
    }

    @Test
    void followerWaitsWhileTheQueueIsPaused() {
        node.answers(409, "{\"code\":\"queue-paused\",\"detail\":\"q is paused\"}")
                .answers(200, messages("a"))
                .answers(404, GONE);

        assertThat(run("queue receive q --follow --ack").output())
                .startsWith("holdfast: q is paused; retrying\nholdfast: q is available again\na\n");
    }

    @Test
    void receiveIsRepeatedIfItsWaitEndsDuringAnOutage() {
        failOneRequest().answers(200, messages("a"));

        assertThat(run("queue receive q --wait 20s --ack")).isEqualTo(new Outcome(0, "a"));
    }

    @Test
    void followerKeepsItsAcknowledgementsThroughAnOutage() {
        node.answers(200, messages("a"));
        failOneRequest().answers(404, GONE);

        assertThat(run("queue receive q --follow --ack").output()).contains("; retrying\n", "gone");
        assertThat(node.requests()).hasSize(3).last().asString().contains("\"acks\":[\"r-a\"]");
    }

    @Test
    void followerRepeatsTheSettlementOfACommandThroughAnOutage() {
        node.answers(200, messages("a"));
        failOneRequest().answers(204, "").answers(404, GONE);

        run("queue receive q --follow -- true");

        var acknowledgement = "DELETE " + RECEIPTS + "r-a";
        assertThat(node.requests())
                .extracting(Request::line)
                .containsExactly(RECEIVE, acknowledgement, acknowledgement, RECEIVE);
    }

    /** After a redirect, the client reports the cluster as unavailable at once, instead of after its request limit. */
    private RecordingServer failOneRequest() {
        return node.answers(307, "");
    }

    @Test
    void messagesThatCannotBeWrittenAreReleased() {
        node.answers(200, messages("a", "b", "c"));

        int exitCode = followInto(line -> {
            if (!line.equals("a\n")) {
                throw new IOException("Broken pipe");
            }
        });

        assertThat(exitCode).isEqualTo(141);
        assertThat(node.requests())
                .extracting(Request::line)
                .containsExactly(
                        RECEIVE,
                        "DELETE " + RECEIPTS + "r-a",
                        "POST " + RECEIPTS + "r-b/release",
                        "POST " + RECEIPTS + "r-c/release");
    }

    @Test
    void stoppedFollowerWritesAndAcknowledgesItsBatch() {
        node.answers(200, messages("a", "b")).answers(200, """
                {"outcomes":[{"receipt":"r-a","outcome":"done"},{"receipt":"r-b","outcome":"done"}]}""");
        var events = new ArrayList<String>();

        int exitCode = followInto(line -> {
            if (events.isEmpty()) {
                signals.get("TERM").accept(SIGTERM);
            }
            node.requests().forEach(request -> events.add(request.line()));
            events.add(line);
        });

        assertThat(exitCode).isZero();
        assertThat(events).containsExactly(RECEIVE, "a\n", "b\n");
        assertThat(node.requests()).extracting(Request::body).containsExactly("{\"acks\":[\"r-a\",\"r-b\"]}");
    }

    @Test
    void followerContinuesAfterAFailedCommandAndAStaleReceipt() {
        node.answers(200, messages("a"))
                .answers(200, "{}")
                .answers(200, messages("b"))
                .answers(410, "{\"code\":\"stale-receipt\"}")
                .answers(404, GONE);

        var outcome = run("queue receive q --follow -- grep -q b");

        assertThat(outcome.output()).contains("exited with 1 for the message 0-a", "0-b timed out", "gone");
        assertThat(node.requests())
                .extracting(Request::line)
                .containsExactly(
                        RECEIVE, "POST " + RECEIPTS + "r-a/fail", RECEIVE, "DELETE " + RECEIPTS + "r-b", RECEIVE);
    }

    /** Otherwise a misspelt command would turn every message into a dead letter. */
    @Test
    void commandThatCannotStartEndsTheFollowerWithoutAFailedMessage() {
        node.answers(200, messages("a"));

        assertThat(run("queue receive q --follow -- ./missing").exitCode()).isEqualTo(127);
        assertThat(node.requests())
                .extracting(Request::line)
                .containsExactly(RECEIVE, "POST " + RECEIPTS + "r-a/release");
    }

    @Test
    void firstSignalLetsTheCommandFinish() throws Exception {
        var follower = startJob("queue receive q --follow" + WAITING_JOB);

        signals.get("TERM").accept(SIGTERM);
        Files.createFile(home.resolve("finish"));

        assertThat(follower.get()).isEqualTo(new Outcome(0, ""));
        assertThat(node.requests()).extracting(Request::line).containsExactly(RECEIVE, "DELETE " + RECEIPTS + "r-a");
    }

    @Test
    void commandThatIsStoppedWithTheFollowerCountsNoFailure() throws Exception {
        var follower = startJob("queue receive q --follow" + WAITING_JOB.replace("done", "done; kill $$"));

        signals.get("TERM").accept(SIGTERM);
        Files.createFile(home.resolve("finish"));

        assertThat(follower.get().exitCode()).isZero();
        assertThat(node.requests().getLast().line()).isEqualTo("POST " + RECEIPTS + "r-a/release");
    }

    @ParameterizedTest
    @CsvSource({"queue receive q, 1", "queue receive q --follow, 2"})
    void terminatedCommandReleasesItsMessage(String command, int signalCount) throws Exception {
        var consumer = startJob(command + WAITING_JOB);

        for (int sent = 0; sent < signalCount; sent++) {
            signals.get("TERM").accept(SIGTERM);
        }

        assertThat(consumer.get().exitCode()).isEqualTo(143);
        assertThat(node.requests().getLast().line()).isEqualTo("POST " + RECEIPTS + "r-a/release");
    }

    private Future<Outcome> startJob(String line) throws InterruptedException {
        node.answers(200, messages("a"));
        var consumer = new FutureTask<>(() -> run(line));
        Thread.ofPlatform().daemon().start(consumer);
        while (!Files.exists(home.resolve("started")) && !consumer.isDone()) {
            Thread.sleep(10);
        }
        return consumer;
    }

    /** The program at the other end of standard output. */
    private interface LineReader {
        void read(String line) throws IOException;
    }

    private int followInto(LineReader reader) {
        var pipe = new OutputStream() {
            @Override
            public void write(int next) throws IOException {
                reader.read(Character.toString(next));
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                reader.read(new String(bytes, offset, length, UTF_8));
            }
        };
        var shell = new Shell(List.of("holdfast"), environment, home, input, pipe, printed, false, false, signals::put);
        return new Program(shell, installation).run(words("queue receive q --follow --ack"));
    }

    /** Returns a response whose messages are hidden for so long that no test sees an extension. */
    private static String messages(String... bodies) {
        return Stream.of(bodies).map("""
                        {"id":"0-%1$s","receipt":"r-%1$s","fence":"1","visibilityMillis":3600000,"body":"%1$s"}"""::formatted).collect(Collectors.joining(",", "{\"messages\":[", "]}"));
    }
}
