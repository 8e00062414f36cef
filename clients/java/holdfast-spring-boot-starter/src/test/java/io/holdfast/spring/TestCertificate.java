package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Content;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslStoreBundle;

/** A self-signed certificate for the loopback address, whose key also signs tokens. */
final class TestCertificate {

    static final String PASSWORD = "secret";

    final Path store;

    private final KeyStore keys;

    TestCertificate(Path store) throws Exception {
        this.store = store;
        var options = "-genkeypair -alias node -keyalg RSA -keysize 2048 -dname CN=node -ext san=ip:127.0.0.1";
        var command = new ArrayList<>(List.of(options.split(" ")));
        command.add(
                0, Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-storepass", PASSWORD, "-storetype", "PKCS12", "-keystore", store.toString()));
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
        keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
    }

    SslBundle bundle() {
        return SslBundle.of(SslStoreBundle.of(keys, PASSWORD, keys));
    }

    /** Returns the properties with which the client trusts this certificate. */
    String[] trustProperties() {
        return new String[] {
            "holdfast.client.ssl-bundle=cluster",
            "spring.ssl.bundle.jks.cluster.truststore.location=file:" + store,
            "spring.ssl.bundle.jks.cluster.truststore.password=" + PASSWORD
        };
    }

    String publicKeyPem() throws GeneralSecurityException {
        var encoded = keys.getCertificate("node").getPublicKey().getEncoded();
        return "-----BEGIN PUBLIC KEY-----\n" + Base64.getEncoder().encodeToString(encoded)
                + "\n-----END PUBLIC KEY-----\n";
    }

    String token(String role) throws GeneralSecurityException {
        long expiry = Instant.now().plus(Duration.ofHours(1)).getEpochSecond();
        var claims = Map.of("sub", "application", "aud", "holdfast", "roles", List.of(role), "exp", expiry);
        var encoder = Base64.getUrlEncoder().withoutPadding();
        var signed = encoder.encodeToString(Content.json(Map.of("alg", "RS256")).bytes()) + "."
                + encoder.encodeToString(Content.json(claims).bytes());
        var signature = Signature.getInstance("SHA256withRSA");
        signature.initSign((PrivateKey) keys.getKey("node", PASSWORD.toCharArray()));
        signature.update(signed.getBytes(StandardCharsets.US_ASCII));
        return signed + "." + encoder.encodeToString(signature.sign());
    }
}
