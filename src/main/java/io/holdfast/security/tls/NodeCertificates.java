package io.holdfast.security.tls;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Arrays;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.SslBundle;

/**
 * The certificate that this node presents to other nodes, and the authority whose certificates it trusts. When the
 * files change, new connections use the new certificates; existing connections stay open.
 */
public final class NodeCertificates {

    private static final Logger LOG = LoggerFactory.getLogger(NodeCertificates.class);

    private record Material(X509ExtendedKeyManager key, X509ExtendedTrustManager trust, KeyStore keyStore) {}

    private volatile Material current;
    private volatile @Nullable String host;

    private NodeCertificates(Material first) {
        current = first;
    }

    /** @throws IllegalArgumentException if the bundle lacks a certificate, its key or an authority */
    public static NodeCertificates of(SslBundle bundle) {
        return new NodeCertificates(read(bundle));
    }

    /** Both stores are required: a bundle without an authority of its own would trust all public ones. */
    private static Material read(SslBundle bundle) {
        var stores = bundle.getStores();
        var keyStore = stores.getKeyStore();
        if (keyStore == null) {
            throw new UnusableBundleException("a certificate and its key");
        }
        if (stores.getTrustStore() == null) {
            throw new UnusableBundleException("a CA certificate");
        }
        var managers = bundle.getManagers();
        return new Material(
                first(X509ExtendedKeyManager.class, managers.getKeyManagers()),
                first(X509ExtendedTrustManager.class, managers.getTrustManagers()),
                keyStore);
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
            checkHost();
        } catch (RuntimeException e) {
            LOG.error("the certificates have changed and cannot be used: the old ones stay in use", e);
        }
    }

    /**
     * Logs an error, now and after each renewal, if the certificate lacks the host that other nodes connect to. The node
     * keeps running: it may have no peers, and a renewal corrects the certificate without a restart.
     */
    public void expectHost(String peerHost) {
        host = peerHost;
        checkHost();
    }

    private void checkHost() {
        var expected = host;
        try {
            var names = CertificateNames.of(current.keyStore());
            if (expected != null && !names.includes(expected)) {
                LOG.error(
                        "the certificate in holdfast.tls.bundle does not name {}, so other nodes cannot connect to this node;"
                                + " issue one that includes this host. It names only {}",
                        expected,
                        names);
            }
        } catch (GeneralSecurityException e) {
            LOG.warn("cannot read the host names of the certificate in holdfast.tls.bundle", e);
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
