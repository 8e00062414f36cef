package io.holdfast.cli.security;

import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;

/** Generates the secrets with which a cluster is first started. */
public final class Secrets {

    private static final int ID_BYTES = 8;
    private static final int SECRET_BYTES = 32;

    private Secrets() {}

    public static String apiKey() {
        return "hf_" + HexFormat.of().formatHex(random(ID_BYTES)) + "_"
                + Base64.getUrlEncoder().withoutPadding().encodeToString(random(SECRET_BYTES));
    }

    public static String clusterSecret() {
        return HexFormat.of().formatHex(random(SECRET_BYTES));
    }

    private static byte[] random(int count) {
        var bytes = new byte[count];
        new SecureRandom().nextBytes(bytes);
        return bytes;
    }
}
