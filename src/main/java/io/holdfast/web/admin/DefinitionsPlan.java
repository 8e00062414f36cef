package io.holdfast.web.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The changes that make the cluster match a definitions file. */
@Schema(name = "DefinitionsPlan")
record DefinitionsPlan(
        List<Change> changes,

        @Schema(description = "The number of definitions that already match")
        int unchanged,

        @Schema(description = "Outcomes that are probably not intended, such as a schedule that stays paused")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        List<String> warnings) {

    enum Action {
        CREATE,
        UPDATE
    }

    @Schema(name = "DefinitionChange")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Change(
            Action action,

            @Schema(description = "queue, cache, semaphore or schedule")
            String kind,

            @Schema(description = "The queue of a schedule") @Nullable
            String queue,

            String name,

            @Schema(description = "The version of an existing queue, cache or schedule, for `If-Match`") @Nullable
            String version,

            @Schema(description = "The body of the `PUT` that makes the change")
            Map<String, Object> settings,

            @Schema(description = "For a new resource, the settings that are not defaults")
            List<Difference> differences) {

        Change inQueue(String owner) {
            return new Change(action, kind, owner, name, version, settings, differences);
        }
    }

    @Schema(name = "SettingDifference")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Difference(
            String setting,

            @Schema(description = "Absent for a new resource") @Nullable
            String before,

            String after) {}
}
