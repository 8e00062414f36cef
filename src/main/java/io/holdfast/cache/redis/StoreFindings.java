package io.holdfast.cache.redis;

import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.diagnosis.FindingSubject;
import java.util.List;

/** The findings about the Redis behind caches. */
final class StoreFindings {

    private StoreFindings() {}

    static List<Finding> of(String node, WriteBackFailure failure) {
        var remedy = switch (failure.kind()) {
            case NONE -> null;
            case REFUSED -> "Correct the reason that Redis gives, which is also in the log of that node.";
            case REPLICA -> "Point spring.data.redis at the primary, or make this Redis a primary again.";
            case FULL -> "Raise maxmemory in Redis, or delete unneeded entries.";
            case UNREACHABLE -> "Start Redis, or correct the network and spring.data.redis on that node.";
        };
        if (remedy == null) {
            return List.of();
        }
        var finding = new Finding(
                failure.kind() == WriteBackFailure.Kind.REPLICA
                        ? FindingCode.REDIS_REPLICA
                        : FindingCode.REDIS_UNAVAILABLE,
                FindingSubject.of("redis", "caches"),
                "For the caches on %s, %s.".formatted(node, failure.kind().text),
                remedy);
        // The reason may quote a key or an address.
        return List.of(finding.withOperatorDetail("Reason: " + failure.why().replaceFirst("\\.?$", ".")));
    }
}
