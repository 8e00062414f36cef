package io.holdfast.security.apikey.web;

import io.holdfast.security.apikey.ApiKeyLimits;
import io.holdfast.security.apikey.ApiKeyResult.Reason;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemType;

/** The problem details for rejected key commands. */
final class ApiKeyProblems {

    static final ProblemType KEY_UNKNOWN = new ProblemType("key-unknown", 404, "There is no such key");
    static final ProblemType KEY_TAKEN = new ProblemType("key-taken", 409, "Another key has this id");
    static final ProblemType LAST_ADMIN = new ProblemType("last-admin-key", 409, "It is the last admin key");
    static final ProblemType KEY_LIMIT = new ProblemType("key-limit", 429, "There are too many keys");

    private ApiKeyProblems() {}

    static Problem refused(Reason reason, String key, String principal) {
        return switch (reason) {
            case UNKNOWN ->
                Problem.of(KEY_UNKNOWN, "there is no key " + key + ": it was revoked, has expired, or never existed");
            case TAKEN ->
                Problem.of(KEY_TAKEN, "the generated key id is already in use; retry with a new idempotency key");
            case LIVE_MAX ->
                Problem.of(
                                KEY_LIMIT,
                                principal + " has " + ApiKeyLimits.LIVE_MAX
                                        + " keys, which is the limit; revoke the one that is no longer used")
                        .with("limit", ApiKeyLimits.LIVE_MAX);
            case KEYS_MAX ->
                Problem.of(KEY_LIMIT, "there are " + ApiKeyLimits.KEYS_MAX + " keys, which is the limit; revoke some")
                        .with("limit", ApiKeyLimits.KEYS_MAX);
            case LAST_ADMIN ->
                Problem.of(
                        LAST_ADMIN,
                        "cannot revoke the last admin key without rules, which is needed to create keys; create"
                                + " another one first");
        };
    }
}
