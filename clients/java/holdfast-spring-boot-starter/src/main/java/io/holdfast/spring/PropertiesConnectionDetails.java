package io.holdfast.spring;

import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/** Connection details taken from the application properties. */
record PropertiesConnectionDetails(HoldfastClientProperties properties, ObjectProvider<SslBundles> bundles)
        implements HoldfastConnectionDetails {

    @Override
    public List<String> nodes() {
        return properties.nodes();
    }

    @Override
    public String key() {
        return properties.key();
    }

    @Override
    public SslBundle sslBundle() {
        return properties.sslBundle() == null ? null : bundles.getObject().getBundle(properties.sslBundle());
    }
}
