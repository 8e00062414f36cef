package io.holdfast.web.admin;

import io.holdfast.cluster.UsageTally;
import io.holdfast.core.Limit;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;

/** The JSON representation of the capacity report. Nodes also exchange their parts in this form. */
@Schema(name = "ClusterCapacity")
record CapacityView(
        @Schema(
                description =
                        "The fullest instance of each limit in use: first those that reject requests, the fullest first")
        List<LimitView> limits,

        @Schema(description = "Nodes that are not included: they did not answer, or an upgrade is unfinished")
        List<String> missing) {

    @Schema(name = "LimitUsage")
    record LimitView(
            String limit,

            @Schema(description = "The node with the highest usage")
            String node,

            @Schema(description = "`items` or `bytes`") String unit,
            long used,
            long max,
            int percent,

            @Schema(description = "`rejects`, `throttles`, or `recycles` if being full is normal")
            String whenFull,

            @Schema(description = "Whether the limit rejects requests, and is at least 80 % used")
            boolean warning,

            @Schema(
                    description =
                            "The largest consumer, if known. Shown only to unrestricted operators; otherwise empty")
            String consumer,

            String reclaimedBy) {

        static LimitView of(Limit limit, String node, UsageTally.Usage usage) {
            int percent = (int) (100 * usage.ratio());
            return new LimitView(
                    word(limit),
                    node,
                    word(limit.unit()),
                    usage.used(),
                    usage.max(),
                    percent,
                    word(limit.whenFull()),
                    limit.whenFull() == Limit.WhenFull.REJECTS && percent >= Limit.WARNING_PERCENT,
                    usage.consumer().toString(),
                    limit.reclaimedBy());
        }

        private LimitView withoutConsumer() {
            return new LimitView(limit, node, unit, used, max, percent, whenFull, warning, "", reclaimedBy);
        }
    }

    /** Merges the usages of several nodes. */
    static CapacityView of(List<LimitView> usages, List<String> missing) {
        var fullest = new LinkedHashMap<String, LimitView>();
        usages.stream()
                .sorted(Comparator.comparing(
                                (LimitView usage) -> !usage.whenFull().equals(word(Limit.WhenFull.REJECTS)))
                        .thenComparingDouble(usage -> (double) -usage.used() / Math.max(1, usage.max())))
                .forEachOrdered(usage -> fullest.putIfAbsent(usage.limit(), usage));
        return new CapacityView(List.copyOf(fullest.values()), missing);
    }

    CapacityView withoutConsumers() {
        return new CapacityView(limits.stream().map(LimitView::withoutConsumer).toList(), missing);
    }

    /** The name of a constant in the API, the metrics and the manual. */
    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
