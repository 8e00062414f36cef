package io.holdfast.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.NodeLogFiles;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.testing.Eventually;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Held locks and unreceived messages that no node may contradict. The applications avoid a damaged node, whereas these
 * are read at a chosen one.
 */
final class Canaries {

    private record Canary(String path, String text) {}

    /** The latest canary of each group. */
    private final Map<String, Canary> latest = new TreeMap<>();

    /** The canaries that were altered in some node's log. */
    private final List<Canary> altered = new ArrayList<>();

    private int count;

    /** Writes a new canary to the group. */
    void renew(Deployment deployment, String group) {
        var text = "balance-" + ++count + "-1000";
        if (group.equals(Deployment.COORDINATION)) {
            var lock = "/locks/canary" + count;
            deployment.post(lock + "/acquire", Map.of("owner", text, "ttl", "1h"));
            latest.put(group, new Canary(lock, text));
        } else {
            var messages = "/queues/" + Deployment.queueIn(group, "canaries") + "/messages";
            var id = deployment.post(messages, Map.of("value", text)).path("id").asString();
            latest.put(group, new Canary(messages + "/" + id, text));
        }
    }

    /** Kills the node, and changes a new canary in its log of the group. */
    void alter(Deployment deployment, String node, String group) {
        renew(deployment, group);
        var canary = latest.get(group);
        altered.add(canary);
        Eventually.until(
                Deployment.TIMEOUT,
                node + " to apply " + canary,
                () -> deployment.get(node, canary.path()),
                Deployment::isSuccess);
        deployment.kill(node);
        deployment.processes.expectAlarms();
        assertThat(NodeLogFiles.alter(
                        deployment.processes, node, canary.text(), canary.text().replace("-1000", "-9000")))
                .as("altered records")
                .isPositive();
    }

    /** Forgets the locks, because a restore ends all sessions. */
    void forgetLocks() {
        latest.remove(Deployment.COORDINATION);
        forgetAltered();
    }

    void forgetAltered() {
        altered.clear();
    }

    /** Whether the node responds successfully to a read in each of these groups. */
    boolean areServedBy(Deployment deployment, String node, List<String> groups) {
        return groups.stream()
                .allMatch(group -> Deployment.isSuccess(
                        deployment.get(node, latest.get(group).path())));
    }

    /** Asserts that the node returns each canary of these groups, and each altered one, or else no result at all. */
    void check(Deployment deployment, String node, List<String> groups) {
        Stream.concat(
                        altered.stream(),
                        groups.stream().filter(latest::containsKey).map(latest::get))
                .distinct()
                .forEach(canary -> {
                    if (deployment.get(node, canary.path()) instanceof Answered answer
                            && (answer.status() == 200 || answer.status() == 404)
                            && !answer.body().toString().contains(canary.text())) {
                        throw new AssertionError("%s contradicts the acknowledged %s (%s): %s"
                                .formatted(node, canary.path(), canary.text(), answer.body()));
                    }
                });
    }
}
