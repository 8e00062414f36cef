package io.holdfast.security;

import com.nimbusds.jwt.SignedJWT;
import io.holdfast.cluster.RequestOutcomes;
import io.holdfast.web.Caller;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemType;
import io.holdfast.web.TokenAuthenticator;
import java.text.ParseException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.security.authentication.BadCredentialsException;
import org.springframework.security.oauth2.jwt.BadJwtException;
import org.springframework.security.oauth2.jwt.JwtException;
import org.springframework.security.oauth2.jwt.JwtValidationException;

/** Authenticates JWTs, each with the keys of the issuer that it names. */
final class JwtAuthenticator implements TokenAuthenticator {

    static final ProblemType ISSUER_UNREACHABLE =
            new ProblemType("issuer-unreachable", 503, "The issuer of tokens cannot be reached");

    private static final Logger LOG = LoggerFactory.getLogger(JwtAuthenticator.class);

    private static final long WARN_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Map<String, TrustedIssuer> byUri;
    private final @Nullable TrustedIssuer unnamed;
    private final RequestOutcomes outcomes;
    private final AtomicLong warnedNanos = new AtomicLong(System.nanoTime() - WARN_NANOS - 1);

    /** @param unnamed verifies the tokens that name none of the other issuers */
    JwtAuthenticator(Map<String, TrustedIssuer> byUri, @Nullable TrustedIssuer unnamed, RequestOutcomes outcomes) {
        this.byUri = Map.copyOf(byUri);
        this.unnamed = unnamed;
        this.outcomes = outcomes;
    }

    /** @throws BadCredentialsException with the reason, if the issuer is unknown or the claims are not acceptable */
    @Override
    public @Nullable Caller of(String token, String address) {
        if (token.chars().filter(c -> c == '.').count() != 2) {
            return null;
        }
        var issuer = issuerOf(token);
        if (issuer == null) {
            return null;
        }
        // Only tokens with the same header need the same key. Another key may be cached, or may not exist at all.
        var kind = issuer.principalPrefix() + DigestUtils.sha256Hex(token.substring(0, token.indexOf('.')));
        try {
            var caller = issuer.caller(token, address);
            outcomes.served(kind);
            return caller;
        } catch (JwtValidationException e) {
            throw new BadCredentialsException(
                    e.getErrors().stream()
                            .map(error -> String.valueOf(error.getDescription()))
                            .collect(Collectors.joining("; ")),
                    e);
        } catch (IllegalArgumentException e) {
            throw new BadCredentialsException(String.valueOf(e.getMessage()), e);
        } catch (BadJwtException _) {
            return null;
        } catch (JwtException e) {
            // The token may be valid: it cannot be verified without the issuer's keys.
            warn(e);
            outcomes.failed(kind, "it cannot get the signing keys of an issuer of tokens");
            throw new ProblemException(Problem.of(
                            ISSUER_UNREACHABLE,
                            "this node cannot get the issuer's signing keys, so it cannot verify tokens; try again")
                    .retryAfterSeconds(1));
        }
    }

    /** Logs at most one warning in ten seconds, because anybody can send tokens. */
    private void warn(RuntimeException why) {
        long now = System.nanoTime();
        long last = warnedNanos.get();
        if (now - last > WARN_NANOS && warnedNanos.compareAndSet(last, now)) {
            LOG.warn(
                    "tokens cannot be verified: {} ({})",
                    why.getMessage(),
                    NestedExceptionUtils.getMostSpecificCause(why).toString());
        }
    }

    private @Nullable TrustedIssuer issuerOf(String token) {
        if (byUri.isEmpty()) {
            return unnamed;
        }
        String uri;
        try {
            uri = SignedJWT.parse(token).getJWTClaimsSet().getIssuer();
        } catch (ParseException | RuntimeException _) {
            // The parser reports some malformed headers with unchecked exceptions.
            return null;
        }
        var issuer = uri != null && byUri.containsKey(uri) ? byUri.get(uri) : unnamed;
        if (issuer == null) {
            throw new BadCredentialsException(TokenDecoders.unknownIssuer(uri));
        }
        return issuer;
    }
}
