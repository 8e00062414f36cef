package io.holdfast.security.apikey.web;

import static io.holdfast.security.apikey.ApiKeyPrimitive.KEYS;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.security.apikey.ApiKeyCommand.Revoke;
import io.holdfast.security.apikey.ApiKeyId;
import io.holdfast.security.apikey.ApiKeyResult;
import io.holdfast.security.apikey.ApiKeyResult.Created;
import io.holdfast.security.apikey.ApiKeyResult.Refused;
import io.holdfast.security.apikey.ApiKeyResult.Revoked;
import io.holdfast.security.apikey.web.ApiKeyResponses.KeyStateView;
import io.holdfast.security.apikey.web.ApiKeyResponses.NewKeyView;
import io.holdfast.security.apikey.web.ApiKeyResponses.PageView;
import io.holdfast.security.apikey.web.ApiKeyResponses.RevokedView;
import io.holdfast.web.Api;
import io.holdfast.web.ListQuery;
import io.holdfast.web.Page;
import io.holdfast.web.RequestInput;
import io.holdfast.web.routing.CoordinationMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.net.URI;
import org.springdoc.core.annotations.ParameterObject;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** The HTTP operations of API keys: create, revoke and list. */
@RestController
@RequestMapping(path = Api.V1 + "/keys", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Keys")
class ApiKeyController {

    private static final String EXAMPLE = "5f0c9a7e12b34d68";

    private final CoordinationGroup coordinationGroup;
    private final ApiKeyGenerator apiKeyGenerator;

    ApiKeyController(CoordinationGroup coordinationGroup, ApiKeyGenerator apiKeyGenerator) {
        this.coordinationGroup = coordinationGroup;
        this.apiKeyGenerator = apiKeyGenerator;
    }

    @PostMapping(consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "createKey", summary = "Create a key", description = """
            Requires the `admin` role. The response contains the token. It is shown only once, because only its hash is stored. A \
            principal can have two keys, so that a new one can be distributed before the old one is revoked.""")
    ResponseEntity<NewKeyView> create(@RequestBody CreateApiKeyRequest body, CoordinationMutation mutation) {
        var token = apiKeyGenerator.generate();
        var command = body.parse(token);
        return switch (mutation.submit(command, ApiKeyResult.class)) {
            case Created(var key) ->
                ResponseEntity.created(URI.create(Api.V1 + "/keys"))
                        .header(HttpHeaders.CACHE_CONTROL, "no-store")
                        .body(NewKeyView.of(key.toString(), command, key.equals(token.key()) ? token.token() : null));
            case Refused(var reason) ->
                throw mutation.refuse(ApiKeyProblems.refused(reason, token.key().toString(), command.principal()));
            case ApiKeyResult other -> throw new IllegalStateException("unexpected command result: " + other);
        };
    }

    @DeleteMapping("/{key}")
    @Operation(operationId = "revokeKey", summary = "Revoke a key", description = """
            Requires the `admin` role. Every node that is connected to the cluster rejects the key after about a second; requests \
            in flight are completed. The last admin key without rules cannot be revoked.""")
    RevokedView revoke(
            @Parameter(description = "The key's id, which is not secret", example = EXAMPLE) @PathVariable String key,
            CoordinationMutation mutation) {
        var id = RequestInput.valid(() -> ApiKeyId.parse(key));
        return switch (mutation.submit(new Revoke(id), ApiKeyResult.class)) {
            case Revoked revoked -> new RevokedView(revoked.key().toString(), "REVOKED");
            case Refused(var reason) -> throw mutation.refuse(ApiKeyProblems.refused(reason, key, ""));
            case ApiKeyResult other -> throw new IllegalStateException("unexpected command result: " + other);
        };
    }

    @GetMapping
    @Operation(operationId = "listKeys", summary = "List keys", description = """
            Requires the `admin` role. Lists each key's principal and permissions, ordered by id. Pass the \
            `cursor` of one page to get the next. `prefix` filters by principal name.""")
    PageView list(@ParameterObject ListQuery query) {
        var prefix = query.start();
        var after = query.after(ApiKeyId::parse);
        int rows = query.rows();
        return coordinationGroup.read(KEYS, (all, now) -> {
            var page = all.list(prefix, after, rows);
            return new PageView(
                    page.stream().map(key -> KeyStateView.of(key, now)).toList(),
                    Page.cursorAfter(page.size() < rows ? null : page.getLast().key()));
        });
    }
}
