package io.holdfast.cli.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.CommandTest;
import org.junit.jupiter.api.Test;

/** Tests the restore from the queue mirror. */
class MirrorCommandsTest extends CommandTest {

    @Test
    void restoreIsPolledUntilItCompletes() {
        node.answers(202, "{\"node\":\"n1\"}")
                .answers(200, "{\"node\":\"n1\",\"restore\":{\"done\":false,\"messages\":3,\"failure\":\"\"}}")
                .answers(200, """
                        {"node":"n1","state":"keeping","restore":
                         {"done":true,"queues":2,"messages":7,"refused":0,"expired":1,"failure":""}}""")
                .answers(202, "{\"node\":\"n1\"}")
                .answers(200, "{\"node\":\"n1\",\"restore\":{\"done\":true,\"failure\":\"Redis said \\\"no\\\"\"}}");

        assertThat(run("restore").output())
                .isEqualTo("3 messages restored so far\nRestored 2 queues with 7 messages; refused 0, expired 1.\n");
        assertThat(run("mirror restore").output()).contains("was interrupted: Redis said \"no\"; run it again");
    }

    @Test
    void restoreOfAnIncompleteMirrorFailsAndNamesWhatIsMissing() {
        node.answers(202, "{\"node\":\"n1\"}").answers(200, """
                {"node":"n1","restore":{"done":true,"queues":1,"messages":7,"refused":0,"expired":0,"failure":"",
                 "missing":["1 of 2 queues","messages of jobs (shard 0)"]}}""");

        var result = run("restore");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).contains("runs without 1 of 2 queues, messages of jobs (shard 0)");
    }

    @Test
    void restoreWithRefusedMessagesFails() {
        node.answers(202, "{}").answers(200, "{\"restore\":{\"done\":true,\"refused\":40}}");

        var result = run("restore");

        assertThat(result.exitCode()).isOne();
        assertThat(result.output()).contains("messages were refused");
    }

    /** The restoring node has restarted, and no longer has the state of the restore. */
    @Test
    void restoreFailsWhenItsNodeHasRestarted() {
        node.answers(202, "{\"node\":\"n1\"}").answers(200, "{\"node\":\"n1\",\"state\":\"waiting\"}");

        var ended = run("restore");

        assertThat(ended.exitCode()).isEqualTo(1);
        assertThat(ended.output()).contains("run it again to continue");
    }

    @Test
    void progressComesFromTheNodeThatRunsTheRestore() {
        environment.put("HOLDFAST_URL", node.url() + "," + node.url());
        node.answers(202, "{\"node\":\"n2\"}")
                .answers(200, "{\"node\":\"n1\"}")
                .answers(200, "{\"node\":\"n2\",\"restore\":{\"done\":true,\"queues\":1}}");

        assertThat(run("restore").output()).startsWith("Restored 1 queues");
    }
}
