package io.holdfast.spring;

import java.util.List;
import org.springframework.boot.docker.compose.core.RunningService;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionDetailsFactory;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionSource;

/** Provides the connection details of a Docker Compose service whose image is named {@code holdfast}. */
final class ComposeConnectionDetailsFactory extends DockerComposeConnectionDetailsFactory<HoldfastConnectionDetails> {

    private static final int PORT = 8080;

    ComposeConnectionDetailsFactory() {
        super("holdfast");
    }

    @Override
    protected HoldfastConnectionDetails getDockerComposeConnectionDetails(DockerComposeConnectionSource source) {
        return new ComposeConnectionDetails(source.getRunningService());
    }

    private static final class ComposeConnectionDetails extends DockerComposeConnectionDetails
            implements HoldfastConnectionDetails {

        private final List<String> nodes;

        ComposeConnectionDetails(RunningService service) {
            super(service);
            nodes = List.of("http://" + service.host() + ":" + service.ports().getTcp(PORT));
        }

        @Override
        public List<String> nodes() {
            return nodes;
        }
    }
}
