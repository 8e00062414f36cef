package io.holdfast.security;

import io.holdfast.core.Access;
import io.holdfast.core.AccessRole;
import io.holdfast.core.AccessRule;
import io.holdfast.web.Caller;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemType;
import io.holdfast.web.RequestInput;
import io.holdfast.web.TokenAuthenticator;
import java.util.ArrayList;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.security.oauth2.jwt.BadJwtException;
import org.springframework.security.oauth2.jwt.Jwt;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.jwt.JwtDecoderInitializationException;
import org.springframework.security.oauth2.jwt.JwtException;

/**
 * Authenticates JWTs of the configured issuer. Permissions come from the claims: the highest listed role, and rules in
 * the same format as for API keys. The principal has a prefix, so it cannot collide with the principal of an API key.
 */
final class JwtAuthenticator implements TokenAuthenticator {

    static final ProblemType ISSUER_UNREACHABLE =
            new ProblemType("issuer-unreachable", 503, "The issuer of tokens cannot be reached");

    static final String ROLES = "roles";
    static final String RULES = "holdfast_rules";
    static final String PRINCIPAL_START = "jwt:";

    private static final Logger LOG = LoggerFactory.getLogger(JwtAuthenticator.class);

    private static final long WARN_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final JwtDecoder decoder;
    private final AtomicLong warnedNanos = new AtomicLong(System.nanoTime() - WARN_NANOS - 1);

    JwtAuthenticator(JwtDecoder decoder) {
        this.decoder = decoder;
    }

    @Override
    public @Nullable Caller of(String token, String address) {
        if (token.chars().filter(c -> c == '.').count() != 2) {
            return null;
        }
        try {
            return caller(decoder.decode(token), address);
        } catch (BadJwtException | IllegalArgumentException _) {
            return null;
        } catch (JwtException | JwtDecoderInitializationException e) {
            // The token may be valid: it cannot be verified without the issuer's keys.
            warn(e);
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
            LOG.warn("tokens cannot be verified: {}", why.getMessage());
        }
    }

    private static @Nullable Caller caller(Jwt token, String address) {
        var subject = token.getSubject();
        AccessRole highest = null;
        for (var word : words(token.getClaim(ROLES))) {
            for (var role : AccessRole.values()) {
                if (role.word().equals(word) && (highest == null || role.includes(highest))) {
                    highest = role;
                }
            }
        }
        if (subject == null || highest == null) {
            return null;
        }
        var rules = new ArrayList<AccessRule>();
        for (var word : words(token.getClaim(RULES))) {
            rules.add(AccessRule.parse(RequestInput.normal(word), highest));
        }
        var id = token.getId();
        return new Caller(
                PRINCIPAL_START + subject, id == null ? "jwt" : "jwt:" + id, new Access(highest, rules), address);
    }

    private static Collection<String> words(@Nullable Object claim) {
        var words = new ArrayList<String>();
        if (claim instanceof String text) {
            words.addAll(java.util.List.of(text.split(" ")));
        } else if (claim instanceof Collection<?> several) {
            several.forEach(one -> words.add(String.valueOf(one)));
        }
        return words;
    }
}
