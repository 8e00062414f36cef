package io.holdfast.security;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.security.oauth2.server.resource.autoconfigure.OAuth2ResourceServerProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.security.oauth2.core.OAuth2Error;
import org.springframework.security.oauth2.core.OAuth2ErrorCodes;
import org.springframework.security.oauth2.core.OAuth2TokenValidator;
import org.springframework.security.oauth2.core.OAuth2TokenValidatorResult;
import org.springframework.security.oauth2.jose.jws.SignatureAlgorithm;
import org.springframework.security.oauth2.jwt.Jwt;
import org.springframework.security.oauth2.jwt.JwtClaimNames;
import org.springframework.security.oauth2.jwt.JwtClaimValidator;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.jwt.JwtTimestampValidator;
import org.springframework.security.oauth2.jwt.JwtTypeValidator;
import org.springframework.security.oauth2.jwt.JwtValidators;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;
import org.springframework.util.StringUtils;

/** Creates the decoders that verify the tokens of each issuer, and keeps their signing keys up to date. */
final class TokenDecoders {

    private static final List<String> ASYMMETRIC_ALGORITHMS = Stream.of(SignatureAlgorithm.values())
            .map(SignatureAlgorithm::getName)
            .toList();
    private static final int SHOWN_ISSUER_MAX = 200;

    private final InstantSource clock;
    private final SigningKeyProperties settings;
    private final SslBundles bundles;
    private final List<SigningKeys> signingKeys = new CopyOnWriteArrayList<>();

    TokenDecoders(InstantSource clock, SigningKeyProperties settings, SslBundles bundles) {
        this.clock = clock;
        this.settings = settings;
        this.bundles = bundles;
    }

    /** @throws IllegalArgumentException whose message begins with the invalid setting */
    JwtDecoder named(String uri, IssuerProperties.Issuer issuer) {
        var location = issuer.jwkSetUri() == null ? null : issuer.jwkSetUri().toString();
        if (!(location == null ? uri : location).matches("https?://[^/\\s]\\S*")) {
            throw new IllegalArgumentException(
                    (location == null ? "uri" : "jwk-set-uri") + " must be an https or http URL");
        }
        var decoder = decoder(
                uri, new JwksEndpoint(uri, location, new IssuerConnections(issuer, bundles)), ASYMMETRIC_ALGORITHMS);
        decoder.setJwtValidator(validator(uri, issuer.audiences(), true));
        return decoder;
    }

    /** The decoder for Spring's resource server properties; null if they have no URL to fetch keys from. */
    @Nullable
    JwtDecoder unnamed(OAuth2ResourceServerProperties.Jwt issuer) {
        var location = StringUtils.hasText(issuer.getJwkSetUri()) ? issuer.getJwkSetUri() : null;
        var uri = location == null ? issuer.getIssuerUri() : location;
        if (uri == null || uri.isBlank()) {
            return null;
        }
        var decoder = decoder(
                uri,
                new JwksEndpoint(uri, location, new SimpleClientHttpRequestFactory()),
                location == null ? ASYMMETRIC_ALGORITHMS : issuer.getJwsAlgorithms());
        decoder.setJwtValidator(validator(issuer.getIssuerUri(), issuer.getAudiences(), false));
        return decoder;
    }

    /** Starts the fetches that are due. An idle node needs the keys too, because clients may fail over to it. */
    void refreshKeys() {
        signingKeys.forEach(SigningKeys::refresh);
    }

    private NimbusJwtDecoder decoder(String uri, JwksEndpoint endpoint, List<String> algorithms) {
        var keys = new SigningKeys(uri, endpoint::fetch, settings, System::nanoTime);
        signingKeys.add(keys);
        var processor = new DefaultJWTProcessor<SecurityContext>();
        processor.setJWSKeySelector(new JWSVerificationKeySelector<>(
                algorithms.stream().map(JWSAlgorithm::parse).collect(Collectors.toSet()), keys));
        // The decoder's validator checks the type and the claims.
        processor.setJWSTypeVerifier((_, _) -> {});
        processor.setJWTClaimsSetVerifier((_, _) -> {});
        return new NimbusJwtDecoder(processor);
    }

    private OAuth2TokenValidator<Jwt> validator(@Nullable String uri, List<String> audiences, boolean requiresExpiry) {
        var lifetime = new JwtTimestampValidator();
        lifetime.setClock(clock.withZone(ZoneOffset.UTC));
        lifetime.setAllowEmptyExpiryClaim(!requiresExpiry);
        var validators = new ArrayList<OAuth2TokenValidator<Jwt>>(List.of(tokenTypes(), lifetime));
        if (uri != null) {
            validators.add(token -> checkIssuer(uri, token.getClaimAsString(JwtClaimNames.ISS)));
        }
        validators.add(new JwtClaimValidator<List<String>>(
                JwtClaimNames.AUD, named -> named != null && !Collections.disjoint(named, audiences)));
        return JwtValidators.createDefaultWithValidators(validators);
    }

    private static OAuth2TokenValidatorResult checkIssuer(String expected, @Nullable String claimed) {
        return expected.equals(claimed)
                ? OAuth2TokenValidatorResult.success()
                : OAuth2TokenValidatorResult.failure(
                        new OAuth2Error(OAuth2ErrorCodes.INVALID_TOKEN, unknownIssuer(claimed), null));
    }

    /** The reason for rejecting a token with this {@code iss}. */
    static String unknownIssuer(@Nullable String claimed) {
        return claimed == null
                ? "it lacks the claim iss, which must name a configured issuer"
                : "its iss \"" + StringUtils.truncate(claimed, SHOWN_ISSUER_MAX)
                        + "\" is not a configured issuer; request the token from the configured URL";
    }

    /** Accepts access tokens with the type of RFC 9068 (2.1), with the general JWT type, or without a type. */
    static JwtTypeValidator tokenTypes() {
        var types = new JwtTypeValidator("JWT", "at+jwt", "application/at+jwt");
        types.setAllowEmpty(true);
        return types;
    }
}
