package io.holdfast.security;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.util.StringUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Recognizes the host names that the public DNS cannot give to a stranger. The owner of any other name can point it at a node
 * after a browser has loaded a page from it (DNS rebinding), and that page then has the same origin as the node.
 */
final class TrustedHosts {

    /** Domains that are reserved for private use, and the short form of a Kubernetes service. */
    private static final List<String> PRIVATE_DOMAINS =
            List.of("*.localhost", "*.localdomain", "*.local", "*.internal", "*.home.arpa", "*.test", "*.svc");

    /** Finds the hosts in {@code ID/PEER_HOST:PEER_PORT/CLIENT_URL|NODE_URL}. */
    private static final Pattern MEMBER_HOST = Pattern.compile("(?:^[^/]*/|://)([^/:|]+)");

    /** The full name of a pod of a StatefulSet. */
    private static final Pattern POD = Pattern.compile(
            "(?<pod>(?<set>[^.]+)-\\d+)\\.(?<service>[^.]+)\\.(?<namespace>[^.]+)\\.(?<domain>svc\\..+)");

    private final List<String> configured;

    /** Resolved only if a request needs it, because the lookup can be slow. */
    private final SingletonSupplier<List<String>> own;

    /**
     * @param allowed host names; one that begins with {@code *.} matches all subdomains
     * @param members the entries of {@code holdfast.cluster.members}
     * @param machine provides the fully qualified name of this machine
     */
    TrustedHosts(List<String> allowed, List<String> members, Supplier<String> machine) {
        var memberHosts = members.stream()
                .flatMap(member -> MEMBER_HOST.matcher(member).results().map(host -> host.group(1)));
        configured = Stream.concat(Stream.concat(allowed.stream(), memberHosts), PRIVATE_DOMAINS.stream())
                .map(TrustedHosts::normalize)
                .distinct()
                .toList();
        own = SingletonSupplier.of(() -> namesOf(normalize(machine.get())));
    }

    /** The fully qualified name of this machine; empty if it has none. */
    static String machineName() {
        try {
            return InetAddress.getLocalHost().getCanonicalHostName();
        } catch (UnknownHostException _) {
            return "";
        }
    }

    /** A namespace can have the name of a public domain, so only the services of this StatefulSet are trusted in it. */
    private static List<String> namesOf(String machine) {
        var names = new ArrayList<>(List.of(machine));
        var pod = POD.matcher(machine);
        if (pod.matches()) {
            Stream.of(
                            "${pod}.${service}",
                            "${pod}.${service}.${namespace}",
                            "${service}.${namespace}",
                            "${set}.${namespace}",
                            "*.${domain}")
                    .map(pod::replaceFirst)
                    .forEach(names::add);
        }
        return names;
    }

    /** @param host a host name or an IP address, without a port */
    boolean contains(String host) {
        var name = normalize(host);
        return name.indexOf('.') < 0 || isAddress(name) || matches(configured, name) || matches(own.obtain(), name);
    }

    /** No top-level domain begins with a digit. */
    private static boolean isAddress(String name) {
        return name.startsWith("[") || Character.isDigit(name.charAt(name.lastIndexOf('.') + 1));
    }

    private static boolean matches(List<String> patterns, String name) {
        for (var pattern : patterns) {
            int suffix = pattern.length() - 1;
            if (pattern.startsWith("*")
                    ? name.regionMatches(name.length() - suffix, pattern, 1, suffix)
                    : name.equals(pattern)) {
                return true;
            }
        }
        return false;
    }

    private static String normalize(String name) {
        return StringUtils.trimTrailingCharacter(name, '.').toLowerCase(Locale.ROOT);
    }
}
