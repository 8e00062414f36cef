package io.holdfast.security;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.holdfast.testing.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** A token issuer on loopback that serves its discovery document and its signing keys while it runs. */
public final class FakeIssuer {

    private static final String METADATA = "/.well-known/openid-configuration";

    private final int port = Ports.free();
    private final AtomicInteger requests = new AtomicInteger();
    private final List<RSAKey> keys = new ArrayList<>();
    private HttpServer server;
    private volatile String keysPath = "/keys";

    public String uri() {
        return "http://127.0.0.1:" + port;
    }

    /** The number of requests for its keys. */
    public int requests() {
        return requests.get();
    }

    public synchronized void start() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        serveMetadata(METADATA, uri());
        serveKeys();
        server.start();
    }

    /** Serves the keys at another path, which the discovery document then names. */
    synchronized void moveKeys(String path) {
        server.removeContext(keysPath);
        keysPath = path;
        serveKeys();
    }

    private void serveKeys() {
        server.createContext(keysPath, exchange -> {
            requests.incrementAndGet();
            answer(exchange, keySet());
        });
    }

    /** Serves the discovery document at another path, with the given issuer. */
    synchronized void moveMetadata(String path, String issuer) {
        server.removeContext(METADATA);
        serveMetadata(path, issuer);
    }

    private void serveMetadata(String path, String issuer) {
        var json = """
                {"issuer": "%s", "jwks_uri": "%s", "id_token_signing_alg_values_supported": ["RS256"]}""";
        server.createContext(path, exchange -> answer(exchange, json.formatted(issuer, uri() + keysPath)));
    }

    public synchronized void stop() {
        server.stop(0);
    }

    private synchronized String keySet() {
        return new JWKSet(List.copyOf(keys)).toString();
    }

    private static void answer(HttpExchange exchange, String json) throws IOException {
        var bytes = json.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(200, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    /** Adds a key and signs with it from now on. */
    public synchronized RSAKey newKey(String id) {
        var key = key(id);
        keys.add(key);
        return key;
    }

    synchronized void forget(RSAKey key) {
        keys.remove(key);
    }

    /** A key that the issuer does not publish. */
    public static RSAKey key(String id) {
        try {
            return new RSAKeyGenerator(2_048).keyID(id).generate();
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
    }

    public String token(RSAKey key, String role) {
        return token(key, claims(role).build());
    }

    JWTClaimsSet.Builder claims(String role) {
        return new JWTClaimsSet.Builder()
                .issuer(uri())
                .subject("carol")
                .audience("holdfast")
                .claim("roles", List.of(role))
                .expirationTime(Date.from(Instant.now().plusSeconds(600)));
    }

    static String token(RSAKey key, JWTClaimsSet claims) {
        return token(key, null, claims);
    }

    /** @param type the type in the token's header */
    static String token(RSAKey key, String type, JWTClaimsSet claims) {
        try {
            var header = new JWSHeader.Builder(JWSAlgorithm.RS256)
                    .keyID(key.getKeyID())
                    .type(type == null ? null : new JOSEObjectType(type))
                    .build();
            var token = new SignedJWT(header, claims);
            token.sign(new RSASSASigner(key));
            return token.serialize();
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
    }
}
