package io.holdfast.security.apikey.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.StateReader;
import io.holdfast.core.FeatureBound;
import io.holdfast.runtime.BuildCommit;
import io.holdfast.security.apikey.ApiKeyId;
import io.holdfast.security.apikey.ApiKeyMachine;
import io.holdfast.security.apikey.ApiKeyPrimitive;
import io.holdfast.web.AccessProperties;
import io.holdfast.web.Api;
import io.holdfast.web.Caller;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Returns the caller's identity and permissions. Uses only local state, so it works without a majority. */
@RestController
@RequestMapping(path = Api.V1 + "/me", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Keys")
class CallerController {

    /** The caller of a request, and the server's version. */
    @Schema(name = "Caller")
    record CallerView(
            @Schema(description = "The authenticated principal; null if authentication is disabled") @Nullable
            String principal,

            @Schema(allowableValues = {"reader", "writer", "operator", "admin", "metrics"})
            String role,

            @Schema(description = "The rules that restrict the role to certain resources; empty if unrestricted")
            List<String> rules,

            @Schema(description = "Whether requests need a key or a token")
            boolean authenticationRequired,

            @Schema(description = "The version of the responding node; null if unknown") @Nullable
            String version,

            @Schema(description = "The commit that the responding node was built from; null if unknown") @Nullable
            String commit,

            @Schema(description = "The highest feature level that the responding node supports")
            int featureLevel,

            @Schema(description = "The remaining lifetime of the API key; absent if it never expires, and for a JWT")
            @JsonInclude(JsonInclude.Include.NON_NULL)
            @Nullable
            Long remainingMillis) {}

    private final AccessProperties access;
    private final ServerVersion version;
    private final CoordinationGroup coordinationGroup;

    CallerController(AccessProperties access, ServerVersion version, CoordinationGroup coordinationGroup) {
        this.coordinationGroup = coordinationGroup;
        this.access = access;
        this.version = version;
    }

    @GetMapping
    @Operation(operationId = "getCaller", summary = "Show the caller's identity and permissions", description = """
            Returns the principal, role and access rules of the request's key or token. Requires no \
            particular role. If `authenticationRequired` is false, every caller has full access.""")
    CallerView caller() {
        var caller = Caller.current();
        return new CallerView(
                access.isRequired() ? caller.principal() : null,
                caller.access().roleName(),
                caller.access().ruleTexts(),
                access.isRequired(),
                version.text(),
                BuildCommit.current().orElse(null),
                FeatureBound.CURRENT,
                remainingMillis(caller.keyId()));
    }

    private @Nullable Long remainingMillis(String keyId) {
        if (keyId.isEmpty() || keyId.startsWith(Caller.JWT)) {
            return null;
        }
        StateReader<ApiKeyMachine, @Nullable Long> remaining = (keys, now) -> {
            var key = keys.find(ApiKeyId.parse(keyId));
            return key == null || key.expiresMillis() == 0 ? null : Math.max(0, key.expiresMillis() - now);
        };
        return coordinationGroup.readLocal(ApiKeyPrimitive.KEYS, remaining);
    }
}
