package io.holdfast.web.diagnosis;

import static io.holdfast.diagnosis.FindingCode.DISK_FULL;
import static io.holdfast.diagnosis.FindingCode.GROUP_SATURATED;
import static io.holdfast.diagnosis.FindingCode.HTTP_BLOCKED;
import static io.holdfast.diagnosis.FindingCode.LIMIT_REACHED;
import static io.holdfast.diagnosis.FindingCode.LINK_BLOCKED;
import static io.holdfast.diagnosis.FindingCode.MAJORITY_LOST;
import static io.holdfast.diagnosis.FindingCode.MEMORY_FULL;
import static io.holdfast.diagnosis.FindingCode.MESSAGE_GROUP_FULL;
import static io.holdfast.diagnosis.FindingCode.MIRROR_FOREIGN;
import static io.holdfast.diagnosis.FindingCode.NODE_DOWN;
import static io.holdfast.diagnosis.FindingCode.NODE_FOREIGN;
import static io.holdfast.diagnosis.FindingCode.NODE_IMPAIRED;
import static io.holdfast.diagnosis.FindingCode.NODE_LAGGING;
import static io.holdfast.diagnosis.FindingCode.NODE_NOT_MEMBER;
import static io.holdfast.diagnosis.FindingCode.NO_LEADER;
import static io.holdfast.diagnosis.FindingCode.QUEUE_FULL;
import static io.holdfast.diagnosis.FindingCode.REDIS_REPLICA;
import static io.holdfast.diagnosis.FindingCode.REDIS_UNAVAILABLE;
import static io.holdfast.diagnosis.FindingCode.REPLICA_DISPUTED;
import static io.holdfast.diagnosis.FindingCode.REPLICA_DIVERGED;
import static io.holdfast.diagnosis.FindingCode.UPGRADE_UNFINISHED;
import static io.holdfast.diagnosis.FindingCode.WRITE_BACK_STALLED;

import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingCode;
import java.util.Set;

/** Decides which findings are mere effects of others, whose remedy also ends them. A note never hides a warning. */
final class FindingCauses {

    private FindingCauses() {}

    static boolean explains(Finding cause, Finding effect) {
        boolean isSameSubject = cause.subject().kind().equals(effect.subject().kind())
                && cause.subject().name().equals(effect.subject().name());
        return causes(effect).contains(cause.code())
                || (isSameSubject && causesInSubject(effect.code()).contains(cause.code()));
    }

    private static Set<FindingCode> causes(Finding effect) {
        return switch (effect.code()) {
            case DIAGNOSIS_INCOMPLETE -> Set.of(NODE_NOT_MEMBER, LINK_BLOCKED, UPGRADE_UNFINISHED);
            case NODE_NOT_FOLLOWING -> Set.of(LINK_BLOCKED, NO_LEADER);
            // A congested node looks distant to the others, which must not be restarted for that.
            case ELECTION_TIMEOUT_UNSUITABLE -> Set.of(NODE_IMPAIRED);
            case MEMBERSHIP_STALLED, SCHEDULE_LATE -> Set.of(MAJORITY_LOST);
            case LIMIT_NEAR -> effect.subject().name().equals("state-memory") ? Set.of(MEMORY_FULL) : Set.of();
            case MIRROR_INCOMPLETE ->
                Set.of(MAJORITY_LOST, NO_LEADER, REDIS_REPLICA, REDIS_UNAVAILABLE, MIRROR_FOREIGN);
            case WRITE_BACK_STALLED -> Set.of(REDIS_REPLICA, REDIS_UNAVAILABLE);
            case REQUESTS_FAILING -> causesOfProblem(effect.subject().name());
            default -> Set.of();
        };
    }

    private static Set<FindingCode> causesInSubject(FindingCode effect) {
        return switch (effect) {
            case NODE_DOWN -> Set.of(NODE_FOREIGN);
            case DIAGNOSIS_INCOMPLETE -> Set.of(NODE_DOWN, NODE_FOREIGN, NODE_IMPAIRED);
            case NODE_NOT_FOLLOWING -> Set.of(NODE_NOT_MEMBER, NODE_IMPAIRED, HTTP_BLOCKED, REPLICA_DIVERGED);
            case REDIS_UNAVAILABLE -> Set.of(REDIS_REPLICA);
            case QUEUE_ALMOST_FULL -> Set.of(QUEUE_FULL);
            default -> Set.of();
        };
    }

    /** The findings that say more than that requests fail with this problem code. */
    static Set<FindingCode> causesOfProblem(String code) {
        return switch (code) {
            case "no-leader", "outcome-unknown" ->
                Set.of(
                        NODE_NOT_MEMBER,
                        LINK_BLOCKED,
                        NODE_IMPAIRED,
                        MAJORITY_LOST,
                        REPLICA_DIVERGED,
                        REPLICA_DISPUTED,
                        NO_LEADER,
                        NODE_LAGGING);
            case "upgrade-unfinished" -> Set.of(UPGRADE_UNFINISHED);
            case "overloaded" -> Set.of(GROUP_SATURATED, LIMIT_REACHED);
            case "memory-full" -> Set.of(MEMORY_FULL);
            case "disk-full" -> Set.of(DISK_FULL);
            case "queue-full" -> Set.of(QUEUE_FULL, MESSAGE_GROUP_FULL);
            case "store-behind", "store-unreachable", "mirror-unreachable" ->
                Set.of(REDIS_REPLICA, REDIS_UNAVAILABLE, WRITE_BACK_STALLED);
            case "session-limit",
                    "lock-limit",
                    "semaphore-limit",
                    "election-limit",
                    "group-limit",
                    "queue-limit",
                    "cache-limit",
                    "key-limit",
                    "waiters-exhausted",
                    "cache-waiters-exhausted",
                    "streams-exhausted" -> Set.of(LIMIT_REACHED);
            default -> Set.of();
        };
    }
}
