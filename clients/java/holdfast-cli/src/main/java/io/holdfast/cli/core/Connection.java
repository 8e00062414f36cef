package io.holdfast.cli.core;

import io.holdfast.client.Holdfast;
import io.holdfast.client.HoldfastBuilder;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of a cluster, and the credentials for them.
 *
 * @param key the API key; empty for none
 * @param ca the file of the certificate authority; null for the JDK's trust store
 */
public record Connection(
        List<String> nodes, String key, @Nullable Path ca) {

    private static final int CONNECT_MILLIS = 2_000;

    /** Takes each setting from the first source that provides it: the options, the environment, or a context. */
    static Connection select(Shell shell, Installation installation, SharedOptions options) throws IOException {
        var contexts = new Contexts(shell, installation.name());
        var inherited = new Contexts.Context(
                shell.variable("HOLDFAST_URL"), shell.variable("HOLDFAST_KEY").strip(), shell.variable("HOLDFAST_CA"));
        if (!options.context.isEmpty()) {
            inherited = contexts.read(options.context);
        } else if (options.url.isEmpty()
                && inherited.url().isEmpty()
                && installation.usesCurrentContext()
                && !contexts.current().isEmpty()) {
            inherited = inherited.orElse(contexts.read(contexts.current()));
        }
        var selected = new Contexts.Context(options.url, readKey(shell, options.keyFile), options.ca).orElse(inherited);
        boolean isDefault = selected.url().isEmpty();
        return new Connection(
                isDefault ? installation.defaultNodes(shell) : nodesOf(selected.url()),
                isDefault && selected.key().isEmpty() ? installation.defaultKey() : selected.key(),
                selected.ca().isEmpty() ? null : shell.readable(selected.ca()));
    }

    /** As for curl, an address without a scheme means http. */
    private static List<String> nodesOf(String urls) {
        return Stream.of(urls.strip().split("[,\\s]+"))
                .map(url -> url.contains("://") ? url : "http://" + url)
                .map(url -> url.replaceFirst("/+$", ""))
                .toList();
    }

    /** Returns the first line of the file that is not blank, or an empty string if no file is named. */
    public static String readKey(Shell shell, String file) throws IOException {
        if (file.isEmpty()) {
            return "";
        }
        try (var opened = file.equals("-") ? null : shell.open(file)) {
            var in = opened == null ? shell.in() : opened;
            for (var line = Input.line(in); line != null; line = Input.line(in)) {
                var key = line.replace("\ufeff", "").strip();
                if (key.contains("\0")) {
                    throw CommandFailure.failed(
                            file + " is encoded in UTF-16 (the default of > in PowerShell): save it as UTF-8");
                }
                if (!key.matches("\\p{Graph}*")) {
                    throw CommandFailure.failed(
                            file + " does not contain a valid key: it has spaces or control characters");
                }
                if (!key.isEmpty()) {
                    return key;
                }
            }
        }
        throw CommandFailure.failed("there is no key in " + file);
    }

    public Connection withNodes(List<String> others) {
        return new Connection(others, key, ca);
    }

    public Connection withoutKey() {
        return new Connection(nodes, "", ca);
    }

    /** Returns a builder for a client of these nodes. */
    public HoldfastBuilder builder() {
        var builder = Holdfast.builder().nodes(nodes.toArray(String[]::new)).key(key);
        return ca == null ? builder : builder.tls(trusting(ca));
    }

    /**
     * Prepares a single request to one node, for a response that is streamed or that concerns this very node. It is not
     * retried and follows no redirect.
     *
     * @param timeout how long the node may be silent; zero for no limit
     */
    public HttpURLConnection open(String node, String target, Duration timeout) throws IOException {
        var http = (HttpURLConnection) URI.create(node + target).toURL().openConnection(Proxy.NO_PROXY);
        if (ca != null && http instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(trusting(ca).getSocketFactory());
        }
        if (!key.isEmpty()) {
            http.setRequestProperty("Authorization", "Bearer " + key);
        }
        http.setRequestProperty("Accept", "*/*");
        http.setInstanceFollowRedirects(false);
        http.setConnectTimeout(CONNECT_MILLIS);
        http.setReadTimeout(Math.toIntExact(timeout.toMillis()));
        return http;
    }

    private static SSLContext trusting(Path authorities) {
        try (var in = Files.newInputStream(authorities)) {
            var store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (var certificate : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                store.setCertificateEntry("authority-" + store.size(), certificate);
            }
            if (store.size() == 0) {
                throw new CertificateException("it is empty");
            }
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            var context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (IOException | GeneralSecurityException e) {
            throw new CommandFailure(
                    CommandFailure.UNREACHABLE,
                    "there is no certificate in " + authorities + " (" + e.getMessage()
                            + "): correct --ca or HOLDFAST_CA");
        }
    }

    /** Omits the key. */
    @Override
    public String toString() {
        return String.join(",", nodes);
    }
}
