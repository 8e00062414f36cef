package io.holdfast.testcontainers;

import io.holdfast.spring.HoldfastConnectionDetails;
import java.util.List;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;

/** Provides the connection details of a container annotated with {@code @ServiceConnection}. */
final class HoldfastContainerConnectionDetailsFactory
        extends ContainerConnectionDetailsFactory<HoldfastContainer, HoldfastConnectionDetails> {

    @Override
    protected HoldfastConnectionDetails getContainerConnectionDetails(
            ContainerConnectionSource<HoldfastContainer> source) {
        return new HoldfastContainerConnectionDetails(source);
    }

    private static final class HoldfastContainerConnectionDetails extends ContainerConnectionDetails<HoldfastContainer>
            implements HoldfastConnectionDetails {

        HoldfastContainerConnectionDetails(ContainerConnectionSource<HoldfastContainer> source) {
            super(source);
        }

        @Override
        public List<String> nodes() {
            return List.of(getContainer().address());
        }
    }
}
