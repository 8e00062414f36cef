package io.holdfast.security.apikey.web;

import io.holdfast.security.apikey.ApiKeyId;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The recovery from a lost admin key.
 *
 * @param replaceAdminKey the id of an admin key that the configured admin key replaces; no effect once that key is gone
 */
@ConfigurationProperties("holdfast.security")
record KeyRecoveryProperties(@DefaultValue("") String replaceAdminKey) {

    static final String PROPERTY = "holdfast.security.replace-admin-key";

    /** Null if no key is to be replaced. */
    @Nullable
    ApiKeyId lostKey() {
        try {
            return replaceAdminKey.isBlank() ? null : ApiKeyId.parse(replaceAdminKey.strip());
        } catch (IllegalArgumentException _) {
            throw new KeySettingException(PROPERTY + " must be the id of the lost key: 16 hexadecimal digits");
        }
    }
}
