package io.holdfast.web.admin;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.UsageTally;
import io.holdfast.cluster.UsageTally.Usage;
import io.holdfast.core.Limit;
import io.holdfast.core.LimitConsumer;
import io.holdfast.core.UsageReport;
import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.diagnosis.FindingSource;
import io.holdfast.diagnosis.FindingSubject;
import io.holdfast.diagnosis.Phrases;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.springframework.stereotype.Component;

/**
 * The findings about limits that reject requests. Each queue, topic and cache has its own, because a caller may not see
 * the fullest one. Of any other limit, the fullest instance is reported.
 */
@Component
final class LimitFindings implements FindingSource {

    /** The disk and the size of a queue have findings of their own. */
    private static final Set<Limit> REPORTED_ELSEWHERE = Set.of(Limit.DISK, Limit.QUEUE_MESSAGES, Limit.QUEUE_BYTES);

    private static final Set<String> RESOURCE_KINDS = Set.of("queue", "topic", "cache");

    private final NodeUsage usage;
    private final CoordinationGroup coordinationGroup;

    LimitFindings(NodeUsage usage, CoordinationGroup coordinationGroup) {
        this.usage = usage;
        this.coordinationGroup = coordinationGroup;
    }

    @Override
    public List<Finding> findings() {
        var node = coordinationGroup.node();
        var findings = new ArrayList<Finding>();
        var others = new UsageTally();
        usage.reportTo(new UsageReport() {
            @Override
            public void add(Limit limit, LimitConsumer consumer, long used, long max) {
                if (!isOfResource(limit, consumer)) {
                    others.add(limit, consumer, used, max);
                } else if (100 * used >= Limit.WARNING_PERCENT * max) {
                    of(node, limit, new Usage(consumer, used, max)).ifPresent(findings::add);
                }
            }

            @Override
            public void heap(LimitConsumer consumer, long bytes) {
                others.heap(consumer, bytes);
            }
        });
        others.usages().forEach((limit, fullest) -> of(node, limit, fullest).ifPresent(findings::add));
        return findings;
    }

    /** Memory is shared, so its consumer is merely the largest one. */
    private static boolean isOfResource(Limit limit, LimitConsumer consumer) {
        return limit != Limit.STATE_MEMORY && RESOURCE_KINDS.contains(consumer.kind());
    }

    static Optional<Finding> of(String node, Limit limit, Usage usage) {
        var view = CapacityView.LimitView.of(limit, node, usage);
        if (!view.warning() || REPORTED_ELSEWHERE.contains(limit)) {
            return Optional.empty();
        }
        var consumer = usage.consumer();
        boolean isOfResource = isOfResource(limit, consumer);
        boolean isReached = usage.used() >= usage.max();
        // Only a limit that applications share is critical. Memory has a critical finding of its own.
        boolean isCritical = isReached && !isOfResource && limit != Limit.SESSION_ITEMS && limit != Limit.STATE_MEMORY;
        var finding = new Finding(
                        isCritical ? FindingCode.LIMIT_REACHED : FindingCode.LIMIT_NEAR,
                        isOfResource
                                ? FindingSubject.of(consumer.kind(), consumer.name())
                                        .withAspect(view.limit())
                                : FindingSubject.of("limit", view.limit()),
                        "The limit %s %s is %d %% used (%s of %s)%s."
                                .formatted(
                                        view.limit(),
                                        isOfResource ? "of the " + consumer : "on " + node,
                                        view.percent(),
                                        amount(limit, usage.used()),
                                        amount(limit, usage.max()),
                                        isReached ? effect(limit) : ""),
                        "It is reclaimed by " + limit.reclaimedBy() + '.')
                .withWeight(view.percent());
        return Optional.of(
                isOfResource || consumer.equals(LimitConsumer.NONE)
                        ? finding
                        : finding.withOperatorDetail("Largest consumer: " + consumer + '.'));
    }

    private static String effect(Limit limit) {
        return limit == Limit.GROUP_RATES ? ", so further groups are delayed" : ", so requests are rejected";
    }

    private static String amount(Limit limit, long value) {
        return limit.unit() == Limit.Unit.BYTES ? Phrases.size(value) : Long.toString(value);
    }
}
