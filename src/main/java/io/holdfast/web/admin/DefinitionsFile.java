package io.holdfast.web.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.web.json.JsonInput;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The settings of queues, caches, semaphores and schedules, by name. */
@Schema(name = "Definitions")
@JsonInclude(JsonInclude.Include.NON_NULL)
record DefinitionsFile(
        @Schema(description = "The settings of each queue by its name, as in `PUT /queues/{queue}`") @Nullable
        Map<String, Object> queues,

        @Schema(description = "The settings of each cache by its name, as in `PUT /caches/{cache}`") @Nullable
        Map<String, Object> caches,

        @Schema(description = "The settings of each semaphore by its name, as in `PUT /semaphores/{name}`") @Nullable
        Map<String, Object> semaphores,

        @Schema(description = "The settings of each schedule, by the name of its queue and then by its own") @Nullable
        Map<String, Map<String, Object>> schedules)
        implements JsonInput.Document {}
