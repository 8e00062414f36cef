package io.holdfast.web.admin;

import io.holdfast.web.Api;
import io.holdfast.web.Caller;
import io.holdfast.web.DefinitionKind;
import io.holdfast.web.RequestInput;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Exports definitions and plans changes to them. Clients apply a plan with the ordinary, audited operations. */
@RestController
@RequestMapping(produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Cluster")
class DefinitionsController {

    private final DefinitionsCatalog catalog;

    DefinitionsController(DefinitionsCatalog catalog) {
        this.catalog = catalog;
    }

    @GetMapping(Api.V1 + "/definitions")
    @Operation(
            operationId = "exportDefinitions",
            summary = "Export the settings of queues, caches and semaphores",
            description = """
            Ordered by name, without the settings that have their default values. A key with rules needs a rule for all \
            kinds (`*`) that covers the prefix.""")
    DefinitionsFile export(
            @Parameter(description = "Only names that begin with this text") @RequestParam(required = false) @Nullable
                    String prefix) {
        return catalog.export(RequestInput.prefix(prefix));
    }

    @PostMapping(path = DefinitionKind.PLAN_PATH, consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "planDefinitions", summary = "Compare definitions with the cluster", description = """
            Validates up to 3 MiB of definitions and lists those that differ from the cluster; nothing is changed. Omitted \
            settings get their defaults, and resources that are not named are not compared. To apply a change, `PUT` its \
            `settings` to the resource.""")
    DefinitionsPlan plan(@RequestBody DefinitionsFile file) {
        return catalog.plan(file, Caller.current());
    }
}
