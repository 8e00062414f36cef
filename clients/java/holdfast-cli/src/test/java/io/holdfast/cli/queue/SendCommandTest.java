package io.holdfast.cli.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.CommandTest;
import io.holdfast.cli.RecordingServer.Request;
import io.holdfast.cli.core.Document;
import java.io.ByteArrayInputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the sending of one message, and of the lines of the input. */
class SendCommandTest extends CommandTest {

    private static final String ACCEPTED = "{\"status\":201,\"id\":\"0-1\"}";
    private static final String REJECTED = "{\"status\":400,\"code\":\"bad-request\",\"detail\":\"no\"}";

    @Test
    void bodyAndOptionsArePassedUnchanged() {
        node.answers(201, "{\"id\":\"0-1\",\"duplicate\":false}");

        var sent = run("queue send jobs --id '50% off' --group a%20b --delay 5s --ttl 1h --priority 3 -- -5");

        assertThat(sent).isEqualTo(new Outcome(0, "0-1\n"));
        assertThat(node.requests()).singleElement().satisfies(request -> {
            assertThat(request.line())
                    .isEqualTo("POST /api/v1/queues/jobs/messages"
                            + "?deduplicationId=50%25%20off&ttl=1h&group=a%2520b&delay=5s&priority=3");
            assertThat(request.body()).isEqualTo("-5");
            assertThat(request.header("Content-type")).isEqualTo("text/plain");
        });
    }

    @Test
    void duplicateMessageIsReported() {
        node.answers(200, "{\"id\":\"0-1\",\"duplicate\":true}");

        assertThat(run("queue send jobs --id 7 x").output())
                .contains("duplicate not sent")
                .endsWith("0-1\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            '[INFO] started [ok]'                       | text/plain
            '[1] [2]'                                   | text/plain
            '{a:1}'                                     | text/plain
            '[01]'                                      | text/plain
            --type text/plain '{}'                      | text/plain
            '{"a\\"]": [-1.5e3, null, {}, "\\\\"], "b":[]}' | application/json
            """)
    void onlyValidJsonIsLabelledAsJson(String arguments, String type) {
        run("queue send q " + arguments);

        assertThat(node.requests().getFirst().header("Content-type")).isEqualTo(type);
    }

    @Test
    void helpExplainsHowToSendJsonFromStandardInput() {
        for (var command : List.of("queue send", "topic publish")) {
            assertThat(run(command + " --help").output()).contains("standard input", "--type application/json");
        }
    }

    @Test
    void insufficientStorageIsNotRetried() {
        node.answers(507, "{\"detail\":\"no \\\"room\\\"\"}").answers(507, "{\"detail\":\"no room\"}");

        assertThat(run("queue send jobs x").output()).isEqualTo("holdfast: nothing was sent to jobs: no \"room\"\n");
        assertThat(run("queue stats jobs").output()).isEqualTo("holdfast: no room\n");
        assertThat(node.requests()).hasSize(2);
    }

    @Test
    void linesMayEndWithCarriageReturnsOrWithTheInput() {
        answerBatch(ACCEPTED, ACCEPTED, ACCEPTED);
        answerBatch(ACCEPTED);
        setInput("ü\r\n\na\rb\nlast");

        assertThat(run("queue send q --lines --group g --ttl 1h --type x/y"))
                .isEqualTo(new Outcome(0, "0-1\n".repeat(4)));

        var requests = node.requests();
        assertThat(bodies(requests)).containsExactly("ü", "", "a\rb", "last");
        assertThat(requests.getFirst().body()).contains("\"group\":\"g\"", "\"ttl\":\"3600000ms\"", "\"x/y\"");
    }

    @Test
    void linesAreSentInFullBatchesAndInOrder() {
        var lines = IntStream.range(0, 250).mapToObj(Integer::toString).toList();
        acceptBatches(100, 100, 50);
        setInput(String.join("\n", lines) + "\n");

        assertThat(run("queue send q --lines").output()).hasLineCount(250);

        var requests = node.requests();
        assertThat(requests).hasSize(3);
        assertThat(bodies(requests)).isEqualTo(lines);
    }

    @Test
    void lineIsSentBeforeMoreInputIsAwaited() {
        acceptBatches(1, 1);
        var sentBeforeTheRest = new ArrayList<String>();
        var rest = new ByteArrayInputStream("ond\n".getBytes(UTF_8)) {
            @Override
            public synchronized int read(byte[] buffer, int offset, int length) {
                if (pos == 0) {
                    sentBeforeTheRest.addAll(bodies(node.requests()));
                }
                return super.read(buffer, offset, length);
            }
        };
        input = new SequenceInputStream(new ByteArrayInputStream("first\nsec".getBytes(UTF_8)), rest);

        assertThat(run("queue send q --lines").exitCode()).isZero();

        assertThat(sentBeforeTheRest).containsExactly("first");
        assertThat(bodies(node.requests())).containsExactly("second");
    }

    @ParameterizedTest
    @ValueSource(strings = {"body", "--id 7", "-o json", "--priority 10", "--delay soon", "--ttl 400d"})
    void linesWithAnInvalidArgumentAreRefused(String argument) {
        setInput("a\n");

        assertThat(run("queue send q --lines " + argument).exitCode()).isEqualTo(2);
        assertThat(node.requests()).isEmpty();
    }

    @Test
    void failureNamesHowManyLinesWereSent() {
        acceptBatches(100);
        node.answers(403, "{\"code\":\"forbidden\",\"detail\":\"no\"}");
        setInput("x\n".repeat(300));

        var outcome = run("queue send q --lines");

        assertThat(outcome.exitCode()).isEqualTo(77);
        assertThat(outcome.output()).endsWith("holdfast: stopped after sending the first 100 line(s) to q: no\n");
        assertThat(node.requests()).hasSize(2);
    }

    @Test
    void partlyAcceptedBatchNamesTheLaterLinesThatWereSent() {
        answerBatch(ACCEPTED, REJECTED, ACCEPTED, REJECTED, ACCEPTED, ACCEPTED);
        setInput("x\n".repeat(6));

        assertThat(run("queue send q --lines"))
                .isEqualTo(new Outcome(
                        1,
                        "holdfast: stopped after sending the first 1 line(s) to q, and also the line(s) 3, 5-6: no\n"));
    }

    @ParameterizedTest
    @ValueSource(ints = {(1 << 20) + 1, 3 << 20})
    void lineThatIsTooLongStopsBeforeTheNextOne(int length) {
        acceptBatches(1);
        setInput("first\n" + "x".repeat(length) + "\nthird\n");

        var outcome = run("queue send q --lines");

        assertThat(outcome.exitCode()).isOne();
        assertThat(outcome.output()).contains("after sending the first 1 line(s) to q: the next line");
        assertThat(bodies(node.requests())).containsExactly("first");
    }

    private void acceptBatches(int... sizes) {
        for (int size : sizes) {
            answerBatch(Stream.generate(() -> ACCEPTED).limit(size).toArray(String[]::new));
        }
    }

    private void answerBatch(String... results) {
        node.answers(200, "{\"messages\":[" + String.join(",", results) + "]}");
    }

    private static List<String> bodies(List<Request> batches) {
        return batches.stream()
                .flatMap(request -> Document.parse(request.body().getBytes(UTF_8)).list("messages").stream())
                .map(message -> new String(Base64.getDecoder().decode(message.exact("base64")), UTF_8))
                .toList();
    }
}
