package io.holdfast.web.routing;

import io.holdfast.core.Access;
import io.holdfast.core.AccessRole;
import io.holdfast.core.AccessRule;
import io.holdfast.web.Caller;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;

/**
 * Signs and verifies the caller of a forwarded request, so that the leader can trust what the forwarding node says: an HMAC
 * with the cluster secret. The HMAC also covers method, target, idempotency key and body, so it is valid for this one request
 * only, and replaying that request changes nothing.
 */
public final class ForwardSignature {

    private static final String ALGORITHM = "HmacSHA256";
    private static final String VERSION = "v1";
    private static final long AGE_SECONDS_MAX = 300;
    private static final int SECRET_LENGTH_MIN = 32;
    private static final int PARTS = 5;
    public static final String FOREIGN = "the request was not signed with the receiver's cluster secret";

    /** The parts of a request that the signature covers. */
    public record Sealed(String method, String target, String key, byte[] body) {}

    /**
     * The content of a valid signature.
     *
     * @param bodyDigest hash of the body, which is checked later: the body arrives after the headers
     */
    public record Opened(Caller caller, String bodyDigest) {

        /** Whether this is the body that was signed. */
        public boolean covers(byte[] body) {
            return MessageDigest.isEqual(
                    bodyDigest.getBytes(StandardCharsets.US_ASCII), digest(body).getBytes(StandardCharsets.US_ASCII));
        }
    }

    private final SecretKeySpec key;
    private final InstantSource clock;

    public ForwardSignature(String secret, InstantSource clock) {
        this.clock = clock;
        if (secret.length() < SECRET_LENGTH_MIN) {
            throw new IllegalArgumentException(
                    "holdfast.security.cluster-secret must have at least " + SECRET_LENGTH_MIN
                            + " characters and be the same on all nodes; generate one with openssl rand -hex 32");
        }
        key = new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), ALGORITHM);
    }

    /** Creates the value of the header. */
    String sign(Caller caller, Sealed on) {
        var who = encode(write(caller));
        var text = VERSION + '.' + clock.instant().getEpochSecond() + '.' + who + '.' + digest(on.body());
        return text + '.' + mac(text, on.method(), on.target(), on.key());
    }

    /** Verifies the header; null unless it was made with this secret, for this request, within the last 5 minutes. */
    public @Nullable Opened open(String header, Sealed on) {
        if (rejection(header, on) != null) {
            return null;
        }
        var parts = header.split("\\.", -1);
        return new Opened(read(new String(Base64.getUrlDecoder().decode(parts[2]), StandardCharsets.UTF_8)), parts[3]);
    }

    /** Returns why the header is not valid for this request; null if it is. */
    public @Nullable String rejection(String header, Sealed on) {
        var parts = header.split("\\.", -1);
        if (parts.length != PARTS || !parts[0].equals(VERSION)) {
            return FOREIGN;
        }
        var text = header.substring(0, header.lastIndexOf('.'));
        var expected = mac(text, on.method(), on.target(), on.key());
        if (!MessageDigest.isEqual(
                expected.getBytes(StandardCharsets.US_ASCII), parts[PARTS - 1].getBytes(StandardCharsets.UTF_8))) {
            return FOREIGN;
        }
        // The HMAC is valid, so the rest was written by a node and can be parsed without checks.
        long age = clock.instant().getEpochSecond() - Long.parseLong(parts[1]);
        return Math.abs(age) <= AGE_SECONDS_MAX
                ? null
                : "the receiver's clock is %d s %s the sender's"
                        .formatted(Math.abs(age), age > 0 ? "ahead of" : "behind");
    }

    private String mac(String text, String method, String target, String idempotencyKey) {
        try {
            var mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            var all = text + '\n' + method + '\n' + target + '\n' + idempotencyKey;
            return Base64.getUrlEncoder()
                    .withoutPadding()
                    .encodeToString(mac.doFinal(all.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the Java platform does not provide " + ALGORITHM, e);
        }
    }

    private static String digest(byte[] body) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(DigestUtils.sha256(body));
    }

    private static String encode(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    /** One line each: principal, key id, address, role, and every rule. None of them can contain a line break. */
    private static String write(Caller caller) {
        var lines = new ArrayList<>(List.of(
                encode(caller.principal()),
                encode(caller.keyId()),
                encode(caller.address()),
                caller.access().role().word()));
        for (var rule : caller.access().rules()) {
            lines.add(rule.toString());
        }
        return String.join("\n", lines);
    }

    private static Caller read(String text) {
        var lines = text.split("\n", -1);
        var rules = new ArrayList<AccessRule>();
        for (int i = 4; i < lines.length; i++) {
            rules.add(AccessRule.parse(lines[i], AccessRole.READER));
        }
        return new Caller(
                decode(lines[0]), decode(lines[1]), new Access(AccessRole.parse(lines[3]), rules), decode(lines[2]));
    }

    private static String decode(String text) {
        return new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8);
    }
}
