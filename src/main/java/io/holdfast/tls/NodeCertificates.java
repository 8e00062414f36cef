package io.holdfast.tls;

import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.SslBundle;

/**
 * The certificate that this node presents to other nodes, and the authority whose certificates it trusts. When the
 * files change, new connections use the new certificates; existing connections stay open.
 */
public final class NodeCertificates {

    private static final Logger LOG = LoggerFactory.getLogger(NodeCertificates.class);

    private record Pair(X509ExtendedKeyManager key, X509ExtendedTrustManager trust) {}

    private volatile Pair current;

    private NodeCertificates(Pair first) {
        current = first;
    }

    /** @throws IllegalArgumentException if the bundle lacks a certificate, its key or an authority */
    public static NodeCertificates of(SslBundle bundle) {
        return new NodeCertificates(read(bundle));
    }

    /** Both stores are required: a bundle without an authority of its own would trust all public ones. */
    private static Pair read(SslBundle bundle) {
        var stores = bundle.getStores();
        if (stores.getKeyStore() == null) {
            throw new UnusableBundleException("a certificate and its key");
        }
        if (stores.getTrustStore() == null) {
            throw new UnusableBundleException("a CA certificate");
        }
        var managers = bundle.getManagers();
        return new Pair(
                first(X509ExtendedKeyManager.class, managers.getKeyManagers()),
                first(X509ExtendedTrustManager.class, managers.getTrustManagers()));
    }

    private static <T> T first(Class<T> kind, Object[] managers) {
        return Arrays.stream(managers)
                .filter(kind::isInstance)
                .map(kind::cast)
                .findFirst()
                .orElseThrow(() -> new UnusableBundleException("the material for a " + kind.getSimpleName()));
    }

    /** Switches to the changed files. If they are unusable, the old certificates stay in use. */
    public void renew(SslBundle bundle) {
        try {
            current = read(bundle);
            LOG.info("the certificates have changed: new connections between nodes use them");
        } catch (RuntimeException e) {
            LOG.error("the certificates have changed and cannot be used: the old ones stay in use", e);
        }
    }

    /** Presents the current certificate. */
    public KeyManager keyManager() {
        return new ReloadingKeys(() -> current.key());
    }

    /** Trusts the current authority. */
    public TrustManager trustManager() {
        return new ReloadingTrust(() -> current.trust());
    }

    /** A new TLS context with these certificates. */
    public SSLContext context() {
        try {
            var context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {keyManager()}, new TrustManager[] {trustManager()}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support TLS", e);
        }
    }
}
