package io.holdfast.raft.health;

import io.holdfast.cluster.Symptom.Cause;
import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.diagnosis.FindingSubject;
import org.springframework.util.StringUtils;

/**
 * The verdict that a running node does not serve as well as the others.
 *
 * @param isUnready whether its requests fail, and another node can take them
 */
record Impairment(Cause cause, String detail, boolean isUnready) {

    Finding finding(String node) {
        var code = switch (cause) {
            case HTTP_BLOCKED, HTTP_TIMEOUT, HTTP_ERROR -> FindingCode.HTTP_BLOCKED;
            default -> FindingCode.NODE_IMPAIRED;
        };
        return new Finding(
                code,
                FindingSubject.node(node),
                StringUtils.trimTrailingCharacter(describe(node), '.') + '.',
                remedy());
    }

    String describe(String node) {
        var condition = switch (cause) {
            case HTTP_BLOCKED -> "accepts no HTTP connections";
            case HTTP_TIMEOUT, HTTP_ERROR -> "cannot be reached over HTTP";
            case CERTIFICATE -> "has an invalid certificate";
            case CLOCK, SECRET -> "rejects the requests that other nodes forward";
            case FORWARDING -> "cannot forward requests to the leader";
            case AUDIT -> "cannot write its audit trail";
            case STALLED_DISK -> "has a stalled disk";
            case SLOW_DISK -> "has a slow disk";
            case SLOW_RESPONSES -> "responds slowly";
            case THREADS -> "has run out of threads";
            case REQUESTS -> "fails requests that other nodes serve";
        };
        return node + ' ' + condition + ": " + detail;
    }

    private String remedy() {
        return switch (cause) {
            case HTTP_BLOCKED ->
                "Close idle connections of its clients, or raise server.tomcat.max-connections. Otherwise check its firewall, open files and CPU.";
            case HTTP_ERROR ->
                "Correct the certificate, DNS entry or firewall that the error points to. If the URL is wrong, correct it in the node's holdfast.cluster.members and restart the node.";
            case HTTP_TIMEOUT ->
                "Allow connections to that URL in the firewall, or correct it in the node's holdfast.cluster.members and restart the node. Otherwise check its DNS entry, its certificate and server.tomcat.max-connections.";
            case CERTIFICATE ->
                "Issue a new one on a machine whose clock is correct, and replace the node's files. Without reload-on-update, restart the node.";
            case CLOCK -> "Correct its clock. The node then recovers by itself.";
            case SECRET ->
                "Restart it with the holdfast.security.cluster-secret of the other nodes. During a change of the secret, restart the remaining nodes instead.";
            case FORWARDING ->
                "Allow its connections to that URL. Otherwise check its name lookups, the CAs that it trusts, its open files and its free local ports.";
            case AUDIT ->
                "Free space on the volume of its audit directory, or repair it. The node then recovers by itself.";
            case STALLED_DISK, SLOW_DISK ->
                "Stop other programs that use the volume of its data directory, or repair it. The node then recovers by itself. Otherwise replace the disk.";
            case SLOW_RESPONSES ->
                "Check its network for packet loss or a saturated link, and its machine for CPU throttling, swapping and long garbage collections.";
            case THREADS ->
                "Raise its limit of processes: TasksMax, the container's pids limit or ulimit -u. Then start it if it has exited, or restart it if this finding remains.";
            case REQUESTS ->
                "Its log and its other findings have the details. It recovers with the next such request that succeeds, or after a minute without one.";
        };
    }
}
