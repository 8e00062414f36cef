package io.holdfast.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A three-node cluster of the etcd on the PATH, which is measured only without load. */
record Etcd() implements Contender {

    private static final int NODES = 3;
    private static final int READY_SECONDS = 60;

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public boolean runsOnJvm() {
        return false;
    }

    @Override
    public Optional<String> missing() {
        return Programs.onPath("etcd").isPresent()
                ? Optional.empty()
                : Optional.of("no etcd on the PATH: apt-get install etcd-server");
    }

    @Override
    public Cluster start(Nodes nodes) throws IOException, InterruptedException {
        Path program = Programs.onPath("etcd").orElseThrow();
        int[] ports = nodes.freePorts(2 * NODES);
        var endpoints = new ArrayList<Endpoint>();
        var members = new ArrayList<String>();
        for (int n = 0; n < NODES; n++) {
            endpoints.add(Endpoint.loopback(ports[n]));
            members.add("n" + (n + 1) + "=http://127.0.0.1:" + ports[NODES + n]);
        }
        for (int n = 0; n < NODES; n++) {
            nodes.start("n" + (n + 1), command(program, n + 1, ports, String.join(",", members)));
        }
        for (Endpoint endpoint : endpoints) {
            nodes.awaitSuccess("etcd at " + endpoint.authority(), READY_SECONDS, () -> Http.get(endpoint, "/health"));
        }
        var version = Http.get(endpoints.getFirst(), "/version").path("etcdserver");
        return new Cluster(version.asString("unnamed version"), nodes.pids(), endpoints);
    }

    private static List<String> command(Path program, int node, int[] ports, String members) {
        String client = "http://127.0.0.1:" + ports[node - 1];
        String peer = "http://127.0.0.1:" + ports[NODES + node - 1];
        return List.of(
                program.toString(),
                "--name=n" + node,
                "--data-dir=data",
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=" + members,
                "--initial-cluster-token=bench",
                "--initial-cluster-state=new",
                "--logger=zap",
                "--log-level=warn");
    }
}
