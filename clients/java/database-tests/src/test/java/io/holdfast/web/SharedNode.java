package io.holdfast.web;

import io.holdfast.client.ServerCluster;
import java.io.IOException;

/** The node that all test classes of a module share. It ends with the JVM. */
public final class SharedNode {

    private static ServerCluster server;

    private SharedNode() {}

    public static synchronized ServerCluster get() throws IOException {
        if (server == null) {
            server = new ServerCluster(1);
            Runtime.getRuntime().addShutdownHook(new Thread(server::close));
        }
        return server;
    }
}
