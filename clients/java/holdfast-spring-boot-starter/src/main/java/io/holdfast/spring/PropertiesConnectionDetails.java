package io.holdfast.spring;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.util.StringUtils;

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
    public Path keyFile() {
        return StringUtils.hasText(properties.keyFile()) ? Path.of(properties.keyFile()) : null;
    }

    @Override
    public void onSslBundleUpdate(Consumer<SslBundle> action) {
        bundles.getObject().addBundleUpdateHandler(properties.sslBundle(), action);
    }

    @Override
    public SslBundle sslBundle() {
        return properties.sslBundle() == null ? null : bundles.getObject().getBundle(properties.sslBundle());
    }
}
