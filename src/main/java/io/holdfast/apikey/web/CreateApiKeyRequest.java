package io.holdfast.apikey.web;

import static io.swagger.v3.oas.annotations.media.Schema.RequiredMode.REQUIRED;

import io.holdfast.apikey.ApiKeyCommand.Create;
import io.holdfast.core.Access;
import io.holdfast.core.AccessRole;
import io.holdfast.core.AccessRule;
import io.holdfast.core.NearestName;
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
                        + " preceding ones",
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

    private static final List<String> KINDS = List.of(
            "lock",
            "semaphore",
            "election",
            "group",
            "queue",
            "cache",
            "session",
            "event",
            "metrics",
            "cluster",
            "key",
            AccessRule.ANY);

    Create parse(BearerKey token) {
        var name = RequestInput.required("principal", principal);
        var word = RequestInput.required("role", role);
        long ttlMillis = Durations.millis("ttl", ttl, 0);
        return RequestInput.valid(() -> {
            var highest = AccessRole.parse(word);
            return new Create(token.key(), name, token.hash(), new Access(highest, rules(highest)), ttlMillis);
        });
    }

    private List<AccessRule> rules(AccessRole highest) {
        return rules == null
                ? List.of()
                : RequestInput.elements("rules", rules).stream()
                        .map(text -> known(AccessRule.parse(RequestInput.normal(text), highest)))
                        .toList();
    }

    /** Rejects unknown resource kinds, because such a rule would grant nothing. */
    private static AccessRule known(AccessRule rule) {
        if (!KINDS.contains(rule.primitive())) {
            throw new IllegalArgumentException(
                    "unknown resource kind \"" + rule.primitive() + "\"; a rule must name one of "
                            + String.join(", ", KINDS) + NearestName.suggestion(rule.primitive(), KINDS));
        }
        return rule;
    }
}
