package io.holdfast.security.apikey.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.security.apikey.ApiKeyCommand.Create;
import io.holdfast.security.apikey.ApiKeyView;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON responses of the key operations. */
final class ApiKeyResponses {

    private ApiKeyResponses() {}

    /** A key that was just created. */
    @Schema(name = "NewKey")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record NewKeyView(
            String key,
            String principal,
            String role,
            List<String> rules,

            @Schema(
                    description = "The bearer token for the Authorization header. It is returned only once and not"
                            + " stored. A retried request does not return it: if it was lost, revoke the key and create"
                            + " another one")
            @Nullable
            String token) {

        static NewKeyView of(String key, Create create, @Nullable String token) {
            var access = create.access();
            return new NewKeyView(key, create.principal(), access.roleName(), access.ruleTexts(), token);
        }

        /** Omits the token, because Spring logs response bodies at the level DEBUG. */
        @Override
        public String toString() {
            return "NewKeyView[key=" + key + "]";
        }
    }

    /** A key without its secret, which is not stored. */
    @Schema(name = "Key")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record KeyStateView(
            String key,
            String principal,
            String role,
            List<String> rules,
            long ageMillis,

            @Schema(description = "The remaining lifetime of the key; absent if it never expires") @Nullable
            Long remainingMillis) {

        static KeyStateView of(ApiKeyView key, long nowMillis) {
            return new KeyStateView(
                    key.key().toString(),
                    key.principal(),
                    key.access().roleName(),
                    key.access().ruleTexts(),
                    nowMillis - key.createdMillis(),
                    key.expiresMillis() == 0 ? null : key.expiresMillis() - nowMillis);
        }
    }

    /** A page of keys. */
    @Schema(name = "KeyPage")
    record PageView(
            List<KeyStateView> keys,

            @Schema(description = "The cursor for the next page; null on the last page") @JsonInclude @Nullable
            String cursor) {}

    /** A revoked key. */
    @Schema(name = "RevokedKey")
    record RevokedView(
            String key, @Schema(allowableValues = "REVOKED") String state) {}
}
