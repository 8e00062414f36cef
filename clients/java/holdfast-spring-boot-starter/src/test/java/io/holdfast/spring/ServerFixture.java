package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import io.holdfast.client.ServerCluster;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A real node and two clients, which all tests of a class share. */
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
@Execution(ExecutionMode.CONCURRENT)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ServerFixture {

    TestNode node;

    ServerCluster server;
    Holdfast holdfast;
    Holdfast other;

    abstract TestNode startNode(Path directory) throws Exception;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        node = startNode(directory);
        server = node.server;
        holdfast = server.client().build();
        other = server.client().build();
    }

    @AfterAll
    void stop() {
        if (server != null) {
            holdfast.close(Duration.ZERO);
            other.close(Duration.ZERO);
            node.close();
        }
    }
}
