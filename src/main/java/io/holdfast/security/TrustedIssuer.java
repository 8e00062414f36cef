package io.holdfast.security;

import io.holdfast.core.Access;
import io.holdfast.web.Caller;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.security.oauth2.core.OAuth2TokenValidator;
import org.springframework.security.oauth2.jose.jws.SignatureAlgorithm;
import org.springframework.security.oauth2.jwt.Jwt;
import org.springframework.security.oauth2.jwt.JwtClaimNames;
import org.springframework.security.oauth2.jwt.JwtClaimValidator;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.jwt.JwtIssuerValidator;
import org.springframework.security.oauth2.jwt.JwtTimestampValidator;
import org.springframework.security.oauth2.jwt.JwtTypeValidator;
import org.springframework.security.oauth2.jwt.JwtValidators;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;
import org.springframework.security.oauth2.jwt.SupplierJwtDecoder;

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
     * The named issuers by URI. None is contacted before its first token arrives.
     *
     * @throws UnsafeSettingException if a setting is invalid
     */
    static Map<String, TrustedIssuer> named(IssuerProperties properties, SslBundles bundles) {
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
                                decoder(uri, issuer, bundles),
                                "jwt." + name + ':',
                                issuer.principalClaim(),
                                mappings::access));
            } catch (IllegalArgumentException e) {
                throw new UnsafeSettingException(IssuerProperties.PREFIX + '.' + name + '.' + e.getMessage());
            }
        });
        return byUri;
    }

    private static JwtDecoder decoder(String uri, IssuerProperties.Issuer issuer, SslBundles bundles) {
        var keys = issuer.jwkSetUri();
        if (!(keys == null ? uri : keys.toString()).matches("https?://[^/\\s]\\S*")) {
            throw new IllegalArgumentException(
                    (keys == null ? "uri" : "jwk-set-uri") + " must be an https or http URL");
        }
        var operations = JwksFetchLimit.operations(new IssuerConnections(issuer, bundles));
        return new SupplierJwtDecoder(() -> {
            var builder = keys == null
                    ? NimbusJwtDecoder.withIssuerLocation(uri)
                    : NimbusJwtDecoder.withJwkSetUri(keys.toString());
            var decoder = builder.restOperations(operations)
                    .jwsAlgorithms(algorithms -> algorithms.addAll(List.of(SignatureAlgorithm.values())))
                    .build();
            decoder.setJwtValidator(validator(uri, issuer.audiences()));
            return decoder;
        });
    }

    private static OAuth2TokenValidator<Jwt> validator(String uri, List<String> audiences) {
        var lifetime = new JwtTimestampValidator();
        lifetime.setAllowEmptyExpiryClaim(false);
        var validators =
                new ArrayList<OAuth2TokenValidator<Jwt>>(List.of(tokenTypes(), lifetime, new JwtIssuerValidator(uri)));
        if (!audiences.isEmpty()) {
            validators.add(new JwtClaimValidator<List<String>>(
                    JwtClaimNames.AUD, named -> named != null && !Collections.disjoint(named, audiences)));
        }
        return JwtValidators.createDefaultWithValidators(validators);
    }

    /** Accepts access tokens with the type of RFC 9068 (2.1), with the general JWT type, or without a type. */
    static JwtTypeValidator tokenTypes() {
        var types = new JwtTypeValidator("JWT", "at+jwt", "application/at+jwt");
        types.setAllowEmpty(true);
        return types;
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
                id == null ? "jwt" : "jwt:" + id,
                permissions.apply(verified.getClaims()),
                address);
    }
}
