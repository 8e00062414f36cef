package io.holdfast.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.CommandTest;
import io.holdfast.cli.RecordingServer.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the commands for the cluster with responses that a healthy one does not give. */
class ClusterCommandsTest extends CommandTest {

    @Test
    void statusShowsZonesSurvivalAndRebalancing() {
        node.answers(200, """
                {"leader":"n1","leaderRegions":["eu","us"],"survives":{"nodes":1,"summary":"any one zone"},
                 "nodes":[{"node":"n1","state":"ALIVE","standing":"VOTER","role":"LEADER","client":"u1","zone":"a","region":"eu",
                           "configuredRole":"auto"},
                          {"node":"n2","state":"FAILED","standing":"VOTER","role":"FOLLOWER","client":"u2","configuredRole":"data"}],
                 "groups":[{"group":"data-0","leader":"n1"}],
                 "rebalancing":{"groups":9,"remaining":1,"moves":[{"group":"data-3","adding":["n4"],"removing":["n1"]}]}}""");

        assertThat(run("status")).isEqualTo(new Outcome(0, """
                NODE  STATE   STANDING  ROLE    URL  REGION  ZONE  CONFIGURED  LEADS
                n1    ALIVE   VOTER     LEADER  u1   eu      a     auto        data-0
                n2    FAILED  VOTER     -       u2   -       -     data
                Survives the loss of any one zone.
                Preferred leader regions: eu, us.
                Rebalancing: 8 of 9 groups are in place.
                  data-3: adding n4; removing n1
                n1 leads; 1 of 2 nodes are alive.
                """));
    }

    @Test
    void statusWithoutALeaderExitsAsUnavailable() {
        node.answers(200, """
                {"leader":null,"nodes":[{"node":"n1","state":"ALIVE","standing":"VOTER","role":"FOLLOWER","client":"u1"}]}""");

        assertThat(run("status")).isEqualTo(new Outcome(69, """
                NODE  STATE  STANDING  ROLE      URL  LEADS
                n1    ALIVE  VOTER     FOLLOWER  u1
                There is no leader; 1 of 1 nodes are alive.
                """));
    }

    @Test
    void loadReportFormatsRatesAndNamesMissingNodes() {
        node.answers(200, """
                {"windowMillis":60000,"missing":[{"node":"n3"}],"readKeys":[{"cache":"users","key":"a b","requestsPerSecond":9.5}],
                 "groups":[{"group":"data-0","leader":"n1","writesPerSecond":1.5,"readsPerSecond":2.0,"bytesPerSecond":1.2E7,
                            "waitMillis":0.4,"saturatedMillis":0}]}""");

        assertThat(run("load").output().replaceAll(" +", " "))
                .contains("data-0 n1 1.5 2.0 11.4 MiB 0.4ms\n", "9.5 users a b\n", "did not respond: n3")
                .doesNotContain("Busiest");
    }

    @Test
    void confirmedNodeRemovalIsSent() {
        node.answers(202, "{}");

        assertThat(run("node remove n4 --force --yes").exitCode()).isZero();
        assertThat(node.requests())
                .extracting(Request::line)
                .containsExactly("DELETE /api/v1/cluster/nodes/n4?force=true");
    }

    @ParameterizedTest
    @CsvSource({"y, 0, 1", "YES, 0, 1", "n, 1, 0", "'', 1, 0"})
    void removalIsConfirmedOnATerminal(String reply, int exitCode, int requests) {
        isTerminal = true;
        setInput(reply + "\n");

        assertThat(run("node remove n4").exitCode()).isEqualTo(exitCode);
        assertThat(node.requests()).hasSize(requests);
    }

    @Test
    void eventsArePrintedAsLinesOfJson() {
        node.answers(200, "{}").answers(200, ": alive\n\nid: 1\ndata: {\"a\":1}\n\n");

        assertThat(run("events 'a b'")).isEqualTo(new Outcome(0, "{\"a\":1}\n"));
        assertThat(node.requests().getLast().target()).isEqualTo("/api/v1/events?prefix=a%20b");
    }

    @ParameterizedTest
    @CsvSource({"ALIVE, 5, MATCHING, 0", "ALIVE, 5, DISPUTED, 1", "FAILED, 4, UNVERIFIED, 1"})
    void verifyFailsUnlessEveryReplicaMatches(String state, int check, String verdict, int exitCode) {
        node.answers(202, "{\"groups\":[{\"group\":\"g\",\"id\":5}]}")
                .answers(200, """
                {"nodes":[{"node":"n1","state":"%s"}],
                 "groups":[{"group":"g","replicas":[{"node":"n1","fullCheck":{"id":%d,"verdict":"%s"}}]}]}""".formatted(state, check, check == 5 ? verdict : "MATCHING"));

        var verified = run("verify");

        assertThat(verified.exitCode()).isEqualTo(exitCode);
        assertThat(verified.output()).contains("g      n1    " + verdict);
    }
}
