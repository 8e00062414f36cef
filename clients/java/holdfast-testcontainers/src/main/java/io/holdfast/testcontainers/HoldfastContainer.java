package io.holdfast.testcontainers;

import java.time.Duration;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/** A single-node cluster for tests. Authentication is disabled: any client that can reach its port has full access. */
public final class HoldfastContainer extends GenericContainer<HoldfastContainer> {

    private static final int PORT = 8080;
    private static final Duration START_LIMIT = Duration.ofMinutes(2);

    /** Creates a container from the given server image, such as {@code holdfast:0.1.0}. */
    public HoldfastContainer(String image) {
        this(DockerImageName.parse(image));
    }

    /** Creates a container from the given server image. */
    public HoldfastContainer(DockerImageName image) {
        super(image);
        withEnv("HOLDFAST_SECURITY_TRUSTED_NETWORK", "true");
        withExposedPorts(PORT);
        // Unlike the paths of Actuator, this one depends neither on its base path nor on a management port.
        waitingFor(Wait.forHttp("/readyz").forPort(PORT).withStartupTimeout(START_LIMIT));
    }

    /** Returns the URL of the node as seen from the host, such as {@code http://localhost:32768}. */
    public String address() {
        return "http://" + getHost() + ":" + getMappedPort(PORT);
    }
}
