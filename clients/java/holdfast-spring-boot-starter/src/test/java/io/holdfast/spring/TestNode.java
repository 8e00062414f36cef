package io.holdfast.spring;

import io.holdfast.client.ServerCluster;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** A real node, with the settings that an application needs to use it. */
class TestNode implements AutoCloseable {

    final ServerCluster server;

    TestNode(ServerCluster server) {
        this.server = server;
    }

    ApplicationContextRunner application() {
        return Applications.connectedTo(server.addresses()[0]).withPropertyValues("holdfast.client.session.ttl=1m");
    }

    @Override
    public void close() {
        server.close();
    }
}
