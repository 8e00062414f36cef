package io.holdfast.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;

/** The steps that the tests with the overlays and with Helm share. */
abstract class ProcedureSteps extends OnKubernetes {

    static final String AWAIT_STOP =
            "until [ -z \"$(kubectl get -n holdfast pods -l app.kubernetes.io/name=holdfast -o name)\" ]; do sleep 2; done";

    /** Runs the sections from "A larger volume" to "Fewer nodes" under traffic, and leaves four nodes. */
    void operate(ClientPod client, Procedure resize, Procedure scaleUp, Procedure scaleDown) {
        client.underTraffic(() -> {
            var installed = podIds(0, 1, 2);
            shell.run(resize);
            assertThat(podIds(0, 1, 2)).isEqualTo(installed);
            shell.run(Procedure.RESTART);
            assertThat(podIds(0, 1, 2)).doesNotContainAnyElementsOf(installed);
            // This pod was restarted first, and has seen the others return with new addresses.
            assertThat(shell.run("kubectl logs -n holdfast holdfast-2")).doesNotContainPattern("WARN.*links=BLOCKED");

            var restarted = podIds(0, 2);
            shell.run(Procedure.REPLACE_VOLUME);
            assertThat(get("pvc/data-holdfast-1", "{.spec.resources.requests.storage}"))
                    .isEqualTo("20Gi");
            shell.run(scaleUp);
            assertThat(podIds(0, 2)).isEqualTo(restarted);
            shell.run(Procedure.REMOVE_NODE);
            shell.run(scaleDown);
        });
        assertThat(claims()).hasSize(4);
        assertThat(nodes(client, "standing")).filteredOn("VOTER"::equals).hasSize(4);
    }

    /** Returns the ids of the pods with these ordinals. A pod gets a new id when it is replaced. */
    private List<String> podIds(int... ordinals) {
        return IntStream.of(ordinals)
                .mapToObj(ordinal -> get("pod/holdfast-" + ordinal, "{.metadata.uid}"))
                .toList();
    }

    void secure(ClientPod client, Procedure procedure) {
        shell.run(Procedure.CREATE_SECRETS);
        shell.run(procedure);
        client.useTlsAndTheAdminKey();
        client.assertDataIsIntact();
    }

    void definePrometheusKinds() {
        shell.run("kubectl create -f kubernetes/prometheus-kinds.yaml");
        atEnd("kubectl delete -f kubernetes/prometheus-kinds.yaml");
        shell.run("kubectl wait --for=condition=Established -f kubernetes/prometheus-kinds.yaml");
    }

    static List<String> nodes(ClientPod client, String field) {
        return client.get("cluster").at("nodes").items().stream()
                .map(node -> node.at(field).text())
                .toList();
    }
}
