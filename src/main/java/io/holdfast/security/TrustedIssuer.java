package io.holdfast.security;

import io.holdfast.core.Access;
import io.holdfast.web.Caller;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.springframework.security.oauth2.jwt.JwtClaimNames;
import org.springframework.security.oauth2.jwt.JwtDecoder;

/**
 * Verifies the tokens of one issuer, and converts them to callers.
 *
 * @param principalPrefix separates its principals from those of other issuers and of API keys
 * @param permissions derives the permissions from the claims
 */
record TrustedIssuer(
        JwtDecoder decoder,
        String principalPrefix,
        String principalClaim,
        Function<Map<String, Object>, Access> permissions) {

    /** The issuer that Spring's resource server properties describe. */
    static TrustedIssuer unnamed(JwtDecoder decoder) {
        return new TrustedIssuer(decoder, "jwt:", JwtClaimNames.SUB, RoleClaims::access);
    }

    /**
     * The named issuers by URI.
     *
     * @throws UnsafeSettingException if a setting is invalid
     */
    static Map<String, TrustedIssuer> named(IssuerProperties properties, TokenDecoders decoders) {
        var byUri = new HashMap<String, TrustedIssuer>();
        properties.issuers().forEach((name, issuer) -> {
            try {
                var uri = issuer.uri();
                if (uri == null || uri.isBlank() || byUri.containsKey(uri)) {
                    throw new IllegalArgumentException(
                            "uri must be set to the claim iss of the tokens, and differ between issuers");
                }
                var mappings = new ClaimMappings(issuer.mappings());
                byUri.put(
                        uri,
                        new TrustedIssuer(
                                decoders.named(uri, issuer),
                                "jwt." + name + ':',
                                issuer.principalClaim(),
                                mappings::access));
            } catch (IllegalArgumentException e) {
                throw new UnsafeSettingException(IssuerProperties.PREFIX + '.' + name + '.' + e.getMessage());
            }
        });
        return byUri;
    }

    /** @throws IllegalArgumentException if the token is authentic, but has no principal or no permissions */
    Caller caller(String token, String address) {
        var verified = decoder.decode(token);
        if (!(ClaimMappings.claim(verified.getClaims(), principalClaim) instanceof String name) || name.isEmpty()) {
            throw new IllegalArgumentException("it lacks the claim " + principalClaim);
        }
        var id = verified.getId();
        return new Caller(
                principalPrefix + name,
                id == null ? Caller.JWT : Caller.JWT + ':' + id,
                permissions.apply(verified.getClaims()),
                address);
    }
}
