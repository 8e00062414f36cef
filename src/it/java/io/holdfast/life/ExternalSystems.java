package io.holdfast.life;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.testing.Authority;
import io.holdfast.testing.RedisServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The systems around a cluster: a certificate authority, Redis, a token issuer and a trace collector. */
final class ExternalSystems implements AutoCloseable {

    /** Turns off TLS, tracing and the mirror, which makes nodes start faster and helps to narrow down a failure. */
    static final boolean PLAIN = Boolean.getBoolean("holdfast.life.plain");

    final Authority authority;
    final RedisServer redis;

    private final HttpServer server;
    private final Queue<JWK> signingKeys = new ConcurrentLinkedQueue<>();
    private volatile String token;
    private volatile boolean issuerSilent;
    private volatile boolean hasTraces;

    ExternalSystems(Path directory) throws IOException, JOSEException {
        authority = Authority.of(directory.resolve("certificates"), "n1");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/keys", exchange -> {
            if (!issuerSilent) {
                exchange.getResponseHeaders().set("Content-Type", "application/json");
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody()
                        .write(new JWKSet(List.copyOf(signingKeys)).toString().getBytes(StandardCharsets.UTF_8));
                exchange.close();
            }
        });
        server.createContext("/v1/traces", exchange -> {
            exchange.getRequestBody().readAllBytes();
            hasTraces = true;
            exchange.sendResponseHeaders(200, -1);
        });
        rotateToken();
        redis = new RedisServer(directory);
        server.start();
    }

    /** Returns the plan with TLS, login, tracing and the mirror. */
    ClusterPlan configure(ClusterPlan plan) {
        var issuer = "holdfast.security.issuers.company.";
        var withLogin = plan.with(issuer + "uri", url())
                .with(issuer + "jwk-set-uri", url() + "/keys")
                .with(issuer + "audiences", "holdfast")
                .with(issuer + "mappings[0].value", "consumer")
                .with(issuer + "mappings[0].role", "writer");
        if (PLAIN) {
            return withLogin;
        }
        return withLogin
                .withPeerTls(authority)
                .with("server.ssl.bundle", "node")
                .with("spring.ssl.bundle.pem.node.reload-on-update", true)
                .with("spring.ssl.bundle.watch.file.quiet-period", "1s")
                .with("holdfast.tracing.endpoint", url())
                .with("holdfast.tracing.sampling", 0.1)
                .with("holdfast.mirror.queues", true)
                .with("spring.data.redis.port", redis.port());
    }

    /** Creates or replaces the nodes' certificates. */
    void certify(List<String> nodes) {
        Authority.of(authority.directory(), nodes.toArray(String[]::new));
    }

    /** Publishes another signing key, and issues a token with it. */
    void rotateToken() throws JOSEException {
        var key = new RSAKeyGenerator(2_048).keyIDFromThumbprint(true).generate();
        signingKeys.add(key);
        var jwt = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(key.getKeyID()).build(),
                new JWTClaimsSet.Builder()
                        .issuer(url())
                        .subject("consumer")
                        .audience("holdfast")
                        .jwtID(key.getKeyID())
                        .expirationTime(Date.from(Instant.now().plus(Duration.ofDays(1))))
                        .build());
        jwt.sign(new RSASSASigner(key));
        token = jwt.serialize();
    }

    String token() {
        return token;
    }

    void setIssuerSilent(boolean silent) {
        issuerSilent = silent;
    }

    boolean hasTraces() {
        return hasTraces;
    }

    private String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
        redis.close();
    }
}
