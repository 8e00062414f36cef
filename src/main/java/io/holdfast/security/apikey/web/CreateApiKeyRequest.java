package io.holdfast.security.apikey.web;

import static io.swagger.v3.oas.annotations.media.Schema.RequiredMode.REQUIRED;

import io.holdfast.core.Access;
import io.holdfast.security.apikey.ApiKeyCommand.Create;
import io.holdfast.web.Durations;
import io.holdfast.web.RequestInput;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON body of a request to create a key. */
@Schema(name = "CreateKeyRequest")
record CreateApiKeyRequest(
        @Schema(
                description = "The principal that the key authenticates: 1 to 128 visible ASCII characters. It owns"
                        + " the sessions and idempotency keys. It can have two keys at a time, so that keys can be"
                        + " rotated",
                requiredMode = REQUIRED)
        @Nullable
        String principal,

        @Schema(
                description = "The key's maximum role: reader, writer, operator or admin. Each role includes the"
                        + " preceding ones. The role metrics can read only the metrics, and has no rules",
                requiredMode = REQUIRED)
        @Nullable
        String role,

        @Schema(
                description =
                        "The resources that the key can access: KIND:PREFIX or ROLE@KIND:PREFIX, such as lock:team-a."
                                + " or reader@*:. Kinds are lock, semaphore, election, group, queue, cache, session,"
                                + " event, cluster, key and metrics. A key without rules can access all resources")
        @Nullable
        List<String> rules,

        @Schema(
                description = "How long the key is valid, such as 90d; by default it never expires. Time during"
                        + " which the cluster is down does not count")
        @Nullable
        String ttl) {

    Create parse(BearerKey token) {
        var name = RequestInput.required("principal", principal);
        var word = RequestInput.required("role", role);
        long ttlMillis = Durations.millis("ttl", ttl, 0);
        List<String> texts = rules == null
                ? List.of()
                : RequestInput.elements("rules", rules).stream()
                        .map(RequestInput::normal)
                        .toList();
        return RequestInput.valid(
                () -> new Create(token.key(), name, token.hash(), Access.parse(word, texts), ttlMillis));
    }
}
