package io.holdfast.spring;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/**
 * Configuration properties of the client. The prefix is not just {@code holdfast}, because a Kubernetes service of that
 * name gives every pod variables such as {@code HOLDFAST_PORT}, which Spring would bind.
 *
 * @param nodes URLs of the nodes, such as http://10.0.0.1:8081.
 * @param key API key, if the cluster requires one.
 * @param keyFile Path of a file with the API key or token, which is reread while the application runs.
 * @param sslBundle Name of the SSL bundle to use for TLS.
 * @param requestLimit Maximum time for a request, including retries on other nodes.
 * @param cacheRequestLimit Maximum time for a cache request. Defaults to the request limit.
 * @param localCopyBytes Memory for the local copies of all caches.
 * @param shutdownTimeout Maximum time to wait at shutdown for running work to release its locks.
 * @param namePrefix Prefix for the names of caches and of the locks of annotated methods, ShedLock, Spring Integration
 *     and the template.
 * @param queuePrefix Prefix for the queue names of listeners, declarations and the template.
 * @param queues Queues to create if they do not exist.
 * @param listeners Settings of individual listeners, by listener ID.
 */
@ConfigurationProperties("holdfast.client")
record HoldfastClientProperties(
        @DefaultValue List<String> nodes,
        String key,
        String keyFile,
        String sslBundle,
        @DefaultValue("15s") Duration requestLimit,
        Duration cacheRequestLimit,
        @DefaultValue("64MB") DataSize localCopyBytes,
        @DefaultValue("10s") Duration shutdownTimeout,
        @DefaultValue("") String namePrefix,
        @DefaultValue("") String queuePrefix,
        @DefaultValue Session session,
        @DefaultValue List<QueueProperties> queues,
        @DefaultValue Listener listener,
        @DefaultValue Map<String, ListenerOverrides> listeners) {

    HoldfastClientProperties {
        Assert.isTrue(
                !StringUtils.hasText(key) || !StringUtils.hasText(keyFile),
                "set either holdfast.client.key or holdfast.client.key-file, not both");
        Assert.isTrue(!shutdownTimeout.isNegative(), "holdfast.client.shutdown-timeout must not be negative");
    }

    /**
     * Settings of the client's session.
     *
     * @param name Name shown as the holder of locks. Defaults to the application name.
     * @param ttl Time after which the locks of a dead process are released, from 2s to 1h.
     * @param lockDelay Time for which a lost lock cannot be acquired.
     */
    record Session(
            String name,
            @DefaultValue("15s") Duration ttl,
            @DefaultValue("0s") Duration lockDelay) {}

    /**
     * Settings of all queue listeners.
     *
     * @param autoStartup Whether listeners start with the application.
     * @param shutdownTimeout Maximum time to wait for a stopping listener before it is interrupted.
     */
    record Listener(
            @DefaultValue("true") boolean autoStartup,
            @DefaultValue("25s") Duration shutdownTimeout) {

        Listener {
            Assert.isTrue(
                    !shutdownTimeout.isNegative(), "holdfast.client.listener.shutdown-timeout must not be negative");
        }
    }

    /** Settings of one listener. A null component leaves the annotation's value or the global setting in effect. */
    record ListenerOverrides(
            Integer concurrency, Integer batch, Integer prefetch, Boolean autoStartup, Duration timeout) {

        static final ListenerOverrides NONE = new ListenerOverrides(null, null, null, null, null);
    }
}
