package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetailsFactory;
import org.springframework.boot.docker.compose.core.ConnectionPorts;
import org.springframework.boot.docker.compose.core.ImageReference;
import org.springframework.boot.docker.compose.core.RunningService;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionSource;
import org.springframework.core.io.support.SpringFactoriesLoader;

class ComposeConnectionDetailsFactoryTest {

    private static HoldfastConnectionDetails details(String image) {
        var ports = mock(ConnectionPorts.class);
        when(ports.getTcp(8080)).thenReturn(32768);
        var service = mock(RunningService.class);
        when(service.image()).thenReturn(ImageReference.of(image));
        when(service.host()).thenReturn("127.0.0.1");
        when(service.ports()).thenReturn(ports);
        var source = mock(DockerComposeConnectionSource.class);
        when(source.getRunningService()).thenReturn(service);
        return new ComposeConnectionDetailsFactory().getConnectionDetails(source);
    }

    @Test
    void onlyHoldfastImagesProvideConnectionDetails() {
        assertThat(details("registry.example.com/holdfast:0.1.0").nodes()).containsExactly("http://127.0.0.1:32768");
        assertThat(details("postgres")).isNull();
    }

    @Test
    @SuppressWarnings("rawtypes")
    void factoryIsRegisteredWithSpringBoot() {
        assertThat(SpringFactoriesLoader.forDefaultResourceLocation().load(ConnectionDetailsFactory.class))
                .hasAtLeastOneElementOfType(ComposeConnectionDetailsFactory.class);
    }
}
