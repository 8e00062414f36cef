package io.holdfast.security;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.http.HttpHeaders;
import org.springframework.http.client.SimpleClientHttpRequestFactory;

/**
 * Connects to an issuer that has a private CA or requires a bearer token, as the Kubernetes API server does. Both are
 * looked up for each request, because they are rotated.
 */
final class IssuerConnections extends SimpleClientHttpRequestFactory {

    private final SslBundles bundles;
    private final @Nullable String bundle;
    private final @Nullable Path tokenFile;

    /** @throws IllegalArgumentException whose message begins with the invalid setting */
    IssuerConnections(IssuerProperties.Issuer issuer, SslBundles bundles) {
        this.bundles = bundles;
        bundle = issuer.sslBundle();
        tokenFile = issuer.tokenFile();
        if (bundle != null && !bundles.getBundleNames().contains(bundle)) {
            throw new IllegalArgumentException(
                    "ssl-bundle is unknown; set spring.ssl.bundle.pem." + bundle + ".truststore.certificate");
        }
        var keys = issuer.jwkSetUri();
        if (tokenFile != null && (keys == null || !"https".equals(keys.getScheme()))) {
            throw new IllegalArgumentException(
                    "token-file requires an https jwk-set-uri, the only URL that receives the token");
        }
        if (tokenFile != null && !(Files.isRegularFile(tokenFile) && Files.isReadable(tokenFile))) {
            throw new IllegalArgumentException(
                    "token-file must be a readable file; in Kubernetes, mount the service account's token");
        }
    }

    @Override
    protected void prepareConnection(HttpURLConnection connection, String method) throws IOException {
        super.prepareConnection(connection, method);
        if (bundle != null && connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(
                    bundles.getBundle(bundle).createSslContext().getSocketFactory());
        }
        if (tokenFile != null) {
            connection.setInstanceFollowRedirects(false);
            connection.setRequestProperty(
                    HttpHeaders.AUTHORIZATION,
                    "Bearer " + Files.readString(tokenFile).strip());
        }
    }
}
