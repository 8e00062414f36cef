package io.holdfast.spring;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundle;

/** The details required to connect to a cluster. A bean of this type overrides the corresponding properties. */
public interface HoldfastConnectionDetails extends ConnectionDetails {

    /** Returns the node URLs, such as {@code http://10.0.0.1:8081}. */
    List<String> nodes();

    /** Returns the API key, or {@code null} if the cluster does not require one. */
    default String key() {
        return null;
    }

    /** Returns a file with a rotating key or token that is used instead of {@link #key}, or {@code null}. */
    default Path keyFile() {
        return null;
    }

    /** Registers an action to call with each new version of {@link #sslBundle}. By default, there is none. */
    default void onSslBundleUpdate(Consumer<SslBundle> action) {}

    /** Returns the trust and key material for TLS, or {@code null} to use the JVM's defaults. */
    default SslBundle sslBundle() {
        return null;
    }
}
