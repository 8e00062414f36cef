package io.holdfast.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;

/** The steps that the tests with the overlays and with Helm share. */
abstract class ProcedureSteps extends OnKubernetes {

    static final String AWAIT_STOP =
            "until [ -z \"$(kubectl get -n holdfast pods -l app.kubernetes.io/name=holdfast -o name)\" ]; do sleep 2; done";

    /** Runs the sections from "Restart or upgrade" to "Fewer nodes" under traffic, and leaves four nodes. */
    void operate(ClientPod client, Procedure resize, Procedure scaleUp, Procedure scaleDown) {
        client.underTraffic(() -> {
            shell.run(Procedure.RESTART);
            var pods = untouchedPods();
            shell.run(resize);
            shell.run(Procedure.REPLACE_VOLUME);
            assertThat(get("pvc/data-holdfast-1", "{.spec.resources.requests.storage}"))
                    .isEqualTo("20Gi");
            shell.run(scaleUp);
            assertThat(untouchedPods()).isEqualTo(pods);
            shell.run(Procedure.REMOVE_NODE);
            shell.run(scaleDown);
        });
        assertThat(claims()).hasSize(4);
        assertThat(nodes(client, "standing")).filteredOn("VOTER"::equals).hasSize(4);
    }

    /** Identifies the founders that keep their volumes. The result changes if one is replaced. */
    private String untouchedPods() {
        return get("pod/holdfast-0 pod/holdfast-2", "{.items[*].metadata.uid}");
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
