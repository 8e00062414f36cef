package io.holdfast.web.history;

import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.Map;

/** Samples of statistics, oldest first. */
@Schema(name = "History")
public record HistoryView(
        @Schema(description = "The usual time between two samples; a longer one is a gap")
        long intervalMillis,

        @Schema(description = "The wall clock of the responding node, since the Unix epoch")
        long nowMillis,

        @Schema(description = "The time of each sample on that clock, oldest first")
        List<Long> atMillis,

        @Schema(description = "The values of each statistic, one for each sample; -1 if it is unknown")
        Map<String, List<Double>> series) {}
