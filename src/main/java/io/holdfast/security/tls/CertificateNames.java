package io.holdfast.security.tls;

import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The hosts that certificates are valid for (RFC 2818, 3.1). For diagnostics only: the JDK verifies connections, but does
 * not expose its check.
 */
record CertificateNames(List<String> domains, List<String> addresses) {

    private static final Integer DNS_NAME = 2;
    private static final Integer IP_ADDRESS = 7;
    private static final Pattern COMMON_NAME = Pattern.compile("(?:^|[,+])CN=([^,+]+)");

    /** The names in all certificates for which the store has a private key. */
    static CertificateNames of(KeyStore store) throws GeneralSecurityException {
        var domains = new ArrayList<String>();
        var addresses = new ArrayList<String>();
        for (var alias : Collections.list(store.aliases())) {
            if (store.isKeyEntry(alias) && store.getCertificate(alias) instanceof X509Certificate certificate) {
                var named = alternativeNames(certificate, DNS_NAME);
                var common = COMMON_NAME.matcher(
                        certificate.getSubjectX500Principal().getName());
                domains.addAll(named.isEmpty() && common.find() ? List.of(common.group(1)) : named);
                addresses.addAll(alternativeNames(certificate, IP_ADDRESS));
            }
        }
        return new CertificateNames(domains, addresses);
    }

    private static List<String> alternativeNames(X509Certificate certificate, Integer type)
            throws GeneralSecurityException {
        var names = certificate.getSubjectAlternativeNames();
        return names == null
                ? List.of()
                : names.stream()
                        .filter(name -> type.equals(name.getFirst()))
                        .map(name -> String.valueOf(name.get(1)))
                        .toList();
    }

    boolean includes(String host) {
        try {
            return addresses.contains(InetAddress.ofLiteral(host).getHostAddress());
        } catch (IllegalArgumentException _) {
            // Not an address. A wildcard does not span labels, and the host may end with the root's dot.
            return domains.stream()
                    .map(domain -> Pattern.quote(domain).replace("*", "\\E[^.]*\\Q"))
                    .anyMatch(pattern -> host.matches("(?i)" + pattern + "\\.?"));
        }
    }

    @Override
    public String toString() {
        return Stream.concat(domains.stream(), addresses.stream()).toList().toString();
    }
}
