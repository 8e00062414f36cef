package io.holdfast.client;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** Configures and creates a {@link Holdfast} client. Only the nodes are required. */
public final class HoldfastBuilder {

    private static final System.Logger LOG = System.getLogger(HoldfastBuilder.class.getName());

    private Collection<URI> nodes = Set.of();
    private KeySource keys;
    private Supplier<SSLContext> tls = () -> null;
    private String sessionName = "java";
    private Duration sessionTtl = Duration.ofSeconds(15);
    private Duration lockDelay = Duration.ZERO;
    private Duration requestLimit = Duration.ofSeconds(15);
    private Duration cacheRequestLimit;
    private long localCopyBytes = 64 << 20;
    private SendInterceptor sendInterceptor = (queue, message, send) -> send.apply(message);
    private LockObserver lockObserver = name -> () -> {};

    HoldfastBuilder() {}

    /**
     * Sets the addresses of the nodes, such as {@code http://10.0.0.1:8081}. List all nodes, in any order: the client
     * contacts no other address. The address of a reverse proxy may have a path, such as
     * {@code https://example.com/holdfast}.
     */
    public HoldfastBuilder nodes(String... addresses) {
        nodes = Arrays.stream(addresses).map(HoldfastBuilder::node).toList();
        return this;
    }

    private static URI node(String address) {
        var invalid = "the node address \"" + address
                + "\" must have the form http://HOST:PORT or https://HOST:PORT, optionally with the path prefix of a proxy";
        URI uri;
        try {
            uri = URI.create(address.strip());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(invalid, e);
        }
        if (uri.getHost() == null && address.contains("_")) {
            throw new IllegalArgumentException(
                    invalid + "; Java does not allow an underscore in a host name, so use an alias or the IP address");
        }
        boolean isHttp = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
        if (!isHttp
                || uri.getHost() == null
                || uri.getPort() > 65_535
                || uri.getRawPath().contains("/api/v1")
                || uri.getRawFragment() != null
                || uri.getRawQuery() != null
                || uri.getRawUserInfo() != null) {
            throw new IllegalArgumentException(invalid);
        }
        return URI.create(uri.toASCIIString().replaceFirst("/+$", ""));
    }

    /** Sets the API key. It is sent only to the configured nodes. */
    public HoldfastBuilder key(String key) {
        var fixed = stripped(key);
        keys = fixed == null ? null : () -> fixed;
        return this;
    }

    /**
     * Sets the source of an API key or token that changes. It is called for every request, so it must be thread-safe and
     * should cache its result. A request that is rejected with status 401 is retried once if the key has changed
     * meanwhile. If the source throws an exception, the request is retried as during an outage.
     */
    public HoldfastBuilder key(Supplier<String> source) {
        Objects.requireNonNull(source, "source");
        keys = () -> stripped(source.get());
        return this;
    }

    /**
     * Reads the API key or token from a file, such as a projected service account token. The file is reread every second
     * while requests are sent, and after status 401. While it is unreadable or empty, the previous key is used.
     *
     * @throws IllegalArgumentException if the file cannot be read now, or does not contain exactly one line
     */
    public HoldfastBuilder keyFile(Path file) {
        keys = new KeyFile(file);
        return this;
    }

    private static String stripped(String key) {
        return key == null || key.isBlank() ? null : key.strip();
    }

    /** Sets the TLS context for trust and client certificates. The default is the JVM's context. */
    public HoldfastBuilder tls(SSLContext context) {
        return tls(() -> context);
    }

    /**
     * Sets the source of a TLS context that changes when certificates are rotated. It is called for every new connection,
     * so it must be thread-safe and should cache its result. Established connections stay open.
     */
    public HoldfastBuilder tls(Supplier<SSLContext> source) {
        tls = Objects.requireNonNull(source, "source");
        return this;
    }

    /** Sets the session name that other clients and operators see, typically the name of the application. */
    public HoldfastBuilder sessionName(String name) {
        sessionName = name;
        return this;
    }

    /**
     * Sets the session's time to live, after which the cluster releases the locks of a dead process: 2 seconds to 1
     * hour, by default 15 seconds. Locks are lost in an outage or a garbage collection pause that takes more than about
     * half of it.
     */
    public HoldfastBuilder sessionTtl(Duration ttl) {
        sessionTtl = requireSeconds("sessionTtl", ttl, 2, 3_600);
        return this;
    }

    /** Sets how long a lost lock stays unavailable to other clients: up to 1 minute, by default zero. */
    public HoldfastBuilder lockDelay(Duration delay) {
        lockDelay = requireSeconds("lockDelay", delay, 0, 60);
        return this;
    }

    private static Duration requireSeconds(String option, Duration time, int min, int max) {
        if (time.compareTo(Duration.ofSeconds(min)) < 0 || time.compareTo(Duration.ofSeconds(max)) > 0) {
            throw new IllegalArgumentException(
                    option + " must be between " + min + " and " + max + " seconds, but is " + time);
        }
        return time;
    }

    /** Sets how long a request is retried if it gets no definite response. The default is 15 seconds. */
    public HoldfastBuilder requestLimit(Duration limit) {
        requestLimit = requirePositive("requestLimit", limit);
        return this;
    }

    /**
     * Sets how long a request to a {@link SharedCache} is retried before the cache starts to fail fast. The default is the
     * {@linkplain #requestLimit request limit}.
     */
    public HoldfastBuilder cacheRequestLimit(Duration limit) {
        cacheRequestLimit = requirePositive("cacheRequestLimit", limit);
        return this;
    }

    private static Duration requirePositive(String option, Duration time) {
        if (time.isZero() || time.isNegative()) {
            throw new IllegalArgumentException(option + " must be positive, but is " + time);
        }
        return time;
    }

    /** Sets the memory for the {@linkplain SharedCache#withLocalCopies local copies} of all caches. The default is 64 MiB. */
    public HoldfastBuilder localCopyBytes(long bytes) {
        if (bytes <= 0) {
            throw new IllegalArgumentException("localCopyBytes must be positive, but is " + bytes);
        }
        localCopyBytes = bytes;
        return this;
    }

    /** Sets an interceptor for all messages that are sent to queues. */
    public HoldfastBuilder sendInterceptor(SendInterceptor interceptor) {
        sendInterceptor = interceptor;
        return this;
    }

    /** Sets an observer of the locks that threads own. */
    public HoldfastBuilder lockObserver(LockObserver observer) {
        lockObserver = Objects.requireNonNull(observer, "observer");
        return this;
    }

    /** Creates the client. It connects when it is first used. */
    public Holdfast build() {
        if (nodes.isEmpty()) {
            throw new IllegalArgumentException("at least one node address is required, such as http://127.0.0.1:8081");
        }
        if (keys != null) {
            nodes.stream()
                    .filter(HoldfastBuilder::isExposed)
                    .findFirst()
                    .ifPresent(node ->
                            LOG.log(Level.WARNING, "the API key is sent to " + node + " in plain text; use https"));
        }
        var host = host();
        var session = new LinkedHashMap<String, Object>();
        session.put("name", sessionName);
        session.put("ttl", Request.duration(sessionTtl));
        session.put("lockDelay", Request.duration(lockDelay));
        session.put(
                "metadata",
                Map.of(
                        "host",
                        host,
                        "pid",
                        Long.toString(ProcessHandle.current().pid())));
        var cluster = new ClusterClient(
                new Nodes(nodes), Objects.requireNonNullElse(keys, KeySource.NONE), tls, requestLimit);
        return new Holdfast(
                cluster,
                session,
                host,
                sendInterceptor,
                lockObserver,
                Objects.requireNonNullElse(cacheRequestLimit, requestLimit),
                localCopyBytes);
    }

    private static boolean isExposed(URI node) {
        var host = node.getHost();
        return node.getScheme().equals("http")
                && !host.equals("localhost")
                && !host.startsWith("127.")
                && !host.equals("[::1]");
    }

    /** Returns the host name without a DNS lookup, which can take seconds. */
    private static String host() {
        for (var variable : new String[] {"HOSTNAME", "COMPUTERNAME"}) {
            var name = System.getenv(variable);
            if (name != null && !name.isBlank()) {
                return name.strip();
            }
        }
        try {
            return Files.readString(Path.of("/etc/hostname")).strip();
        } catch (IOException e) {
            return "localhost";
        }
    }
}
