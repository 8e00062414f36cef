package io.holdfast.security;

import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.JSONObjectUtils;
import java.net.URI;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.http.MediaType;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.util.StringUtils;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;
import org.springframework.web.util.UriComponentsBuilder;

/** Downloads an issuer's signing keys (JWKS), from a configured URL or from the one in the issuer's metadata. */
final class JwksEndpoint {

    private static final String OPENID = "/.well-known/openid-configuration";
    private static final String OAUTH = "/.well-known/oauth-authorization-server";
    private static final MediaType JWK_SET = new MediaType("application", "jwk-set+json");

    private final String issuer;
    private final RestClient http;
    private final @Nullable String configured;
    private volatile @Nullable String location;

    /** @param location the URL of the keys; null to discover it */
    JwksEndpoint(String issuer, @Nullable String location, SimpleClientHttpRequestFactory connections) {
        this.issuer = issuer;
        this.configured = location;
        this.location = location;
        this.http = JwksFetchLimit.client(connections);
    }

    JWKSet fetch() {
        var url = location;
        if (url == null) {
            url = discover();
        }
        location = configured; // after a failure, the next fetch discovers whether the keys have moved
        try {
            var keys = JWKSet.parse(get(url));
            location = url;
            return keys;
        } catch (ParseException | RestClientException e) {
            throw failure(url, e);
        }
    }

    /** Tries the locations of OpenID Connect Discovery and of RFC 8414. */
    private String discover() {
        var uri = URI.create(issuer);
        var origin = uri.getScheme() + "://" + uri.getRawAuthority();
        var path = StringUtils.trimTrailingCharacter(uri.getRawPath(), '/');
        var refusals = new ArrayList<String>();
        for (var url :
                new LinkedHashSet<>(List.of(origin + path + OPENID, origin + OPENID + path, origin + OAUTH + path))) {
            try {
                var metadata = JSONObjectUtils.parse(get(url));
                if (issuer.equals(metadata.get("issuer")) && metadata.get("jwks_uri") instanceof String found) {
                    return found;
                }
                throw new IllegalStateException(url + " must have a jwks_uri and the issuer " + issuer
                        + "; its issuer is " + metadata.get("issuer"));
            } catch (HttpClientErrorException e) {
                refusals.add(url + " returned " + e.getStatusCode().value());
            } catch (ParseException | RestClientException e) {
                throw failure(url, e);
            }
        }
        throw new IllegalStateException(String.join(", ", refusals) + "; correct the issuer, or set its jwk-set-uri");
    }

    /**
     * Names the URL, without its credentials and query. The result has no cause, because warnings show only the
     * innermost exception.
     */
    private static IllegalStateException failure(String url, Exception e) {
        var shown = UriComponentsBuilder.fromUri(URI.create(url))
                .userInfo(null)
                .replaceQuery(null)
                .build();
        return new IllegalStateException(shown + ": " + NestedExceptionUtils.getMostSpecificCause(e));
    }

    private String get(String url) {
        var response = http.get()
                .uri(URI.create(url))
                .accept(MediaType.APPLICATION_JSON, JWK_SET)
                .retrieve();
        return Objects.requireNonNullElse(response.body(String.class), "");
    }
}
