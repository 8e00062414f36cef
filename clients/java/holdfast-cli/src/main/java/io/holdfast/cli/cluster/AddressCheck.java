package io.holdfast.cli.cluster;

import io.holdfast.cli.core.Connection;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.MalformedURLException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import javax.net.ssl.HttpsURLConnection;

/** Checks the address, the readiness, the clock and the certificate of one node. */
final class AddressCheck {

    /** A certificate or key that is renewed automatically never gets this close to its expiry. */
    static final Duration RENEWAL = Duration.ofDays(14);

    private static final String RENEW =
            "create a new one (holdfast certs) and replace the node's files, which it reloads automatically";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long SKEW_SECONDS_MAX = 2;

    private final Connection connection;
    private final Checklist checks;
    private final String name;
    private final String url;
    private final String remedy;

    /**
     * @param name the node in messages
     * @param remedy what to do if the URL is wrong
     */
    AddressCheck(Connection connection, Checklist checks, String name, String url, String remedy) {
        this.connection = connection.withoutKey(); // the key goes only to nodes that the user has specified
        this.checks = checks;
        this.name = name;
        this.url = url;
        this.remedy = remedy;
    }

    /**
     * Returns whether the node serves requests.
     *
     * @param isOptional whether clients need not reach the URL
     */
    boolean run(boolean isOptional) {
        try {
            return probe();
        } catch (UnknownHostException | ConnectException | NoRouteToHostException | SocketTimeoutException e) {
            if (isOptional) {
                checks.note(name
                        + " is not reachable from here; requests are forwarded, so only the nodes need to reach it");
            } else {
                checks.fail(describeUnreachable(e));
            }
        } catch (MalformedURLException | IllegalArgumentException _) {
            checks.fail(name + ": invalid URL; use the form http://HOST:8080");
        } catch (IOException e) {
            checks.fail(describeRejection(e));
        }
        return false;
    }

    private boolean probe() throws IOException {
        var http = connection.open(url, "/readyz", TIMEOUT);
        http.connect();
        var expiry = http instanceof HttpsURLConnection https
                ? ((X509Certificate) https.getServerCertificates()[0])
                        .getNotAfter()
                        .toInstant()
                : null;
        long sent = Instant.now().getEpochSecond();
        int status = http.getResponseCode();
        if (status == 503) {
            if (connection.open(url, "/livez", TIMEOUT).getResponseCode() != 200) {
                checks.fail(name + " has stopped serving: check its log and restart it");
                return false;
            }
            checks.fail(name
                    + " is not ready: unless it has just started, check its log and its contact with the other nodes");
        } else if (status != 200) {
            checks.fail(name + ": the server at this address is not a Holdfast node: " + remedy);
            return false;
        }
        checkClock(http, sent);
        if (expiry != null) {
            checkCertificate(expiry);
        }
        return true;
    }

    /** The skew is the time by which the response's date lies outside the interval of the request. */
    private void checkClock(HttpURLConnection http, long sent) {
        long dated = http.getHeaderFieldDate("Date", sent * 1_000) / 1_000;
        long skew = Math.max(sent - dated, dated - Instant.now().getEpochSecond());
        if (skew > SKEW_SECONDS_MAX) {
            checks.fail(name + " is reachable, but its clock differs from the local clock by " + skew
                    + " s: synchronize both with NTP");
        } else {
            checks.ok(name + " is reachable, and its clock matches the local clock");
        }
    }

    private void checkCertificate(Instant expiry) {
        var remaining = Duration.between(Instant.now(), expiry);
        var result = "the certificate of " + name + " expires in " + remaining.toDays() + " days, on " + expiry;
        if (remaining.compareTo(RENEWAL) < 0) {
            checks.fail(result + ": " + RENEW);
        } else {
            checks.ok(result);
        }
    }

    private String describeUnreachable(IOException error) {
        return switch (error) {
            case UnknownHostException _ -> name + ": cannot resolve the host name: " + remedy + ", or check DNS";
            case ConnectException _ -> name + " refuses connections: start it, or " + remedy;
            default -> name + " timed out: check the network and the node's process";
        };
    }

    private String describeRejection(IOException error) {
        var certificate = "the certificate of " + name;
        if (isCausedBy(CertificateExpiredException.class, error)) {
            return certificate + " has expired: " + RENEW;
        }
        if (isCausedBy(CertificateNotYetValidException.class, error)) {
            return certificate + " is not yet valid: correct the clock of this machine, or that of the issuer and "
                    + RENEW;
        }
        if (String.valueOf(error.getMessage())
                .matches("(?s).*(No subject alternative|No name matching|Wrong HTTPS hostname).*")) {
            return certificate + " is for another host name: " + remedy + ", or " + RENEW;
        }
        if (isCausedBy(CertificateException.class, error)) {
            return name + " has an untrusted certificate: specify its CA with --ca or HOLDFAST_CA";
        }
        return name + " closes the connection: one side speaks https and the other does not; " + remedy;
    }

    private static boolean isCausedBy(Class<?> type, Throwable error) {
        return type.isInstance(error) || (error.getCause() != null && isCausedBy(type, error.getCause()));
    }
}
