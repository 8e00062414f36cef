package io.holdfast.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Installs and upgrades the chart on a real Kubernetes. */
@Tag(Lane.KUBERNETES)
class HelmReleaseIT extends OnKubernetes {

    @Test
    void newReleaseBecomesReadyAndRefusesAnotherStorageSize() {
        shell.run("kubectl apply -f k8s/overlays/three/namespace.yaml");
        shell.run(INSTALL + "--set founders=1,replicas=1");
        awaitRollout();

        assertThat(shell.refusal(UPGRADE + "--set storage.size=20Gi")).contains("A larger volume");

        shell.run(UPGRADE + "--dry-run=server --set storage.size=5120Mi");
    }

    @Test
    void upgradeFromTheLatestReleaseUnderTrafficLosesNothing() {
        shell.run(INSTALL_RELEASED);
        awaitRollout();
        assertThat(shell.refusal(UPGRADE + "--set founders=1,replicas=2")).contains("would stop holdfast-2");
        assertThat(shell.refusal(UPGRADE + "--set secure.enabled=true")).contains("Securing a running cluster");
        var claims = claims();
        addSettingsOfAnOlderChart();
        var settings = get("configmap/holdfast", "{.data}");

        new ClientPod(shell).underTraffic(() -> {
            shell.run(UPGRADE + "--set image.tag=latest,backup.enabled=true --wait --timeout=9m");
            awaitRollout();
        });

        assertThat(get("pods -l app.kubernetes.io/name=holdfast", "{.items[*].spec.containers[0].image}")
                        .split(" "))
                .hasSize(3)
                .containsOnly("holdfast:latest");
        assertThat(claims()).hasSize(4).containsAll(claims);
        assertThat(get("configmap/holdfast", "{.data}"))
                .as("the settings of the previous pods")
                .isEqualTo(settings);

        var revision = get("statefulset/holdfast", "{.status.updateRevision}");
        shell.run(UPGRADE);
        assertThat(get("statefulset/holdfast", "{.status.updateRevision}")).isEqualTo(revision);
        assertThat(shell.refusal("kubectl get -n holdfast configmap/holdfast")).contains("NotFound");
    }

    /** Charts before 0.3.0 own a ConfigMap with the settings, and annotate the pods that read it. */
    private void addSettingsOfAnOlderChart() {
        shell.run("""
                kubectl create -n holdfast configmap holdfast --from-literal=HOLDFAST_ROUTING=forward
                kubectl label -n holdfast configmap/holdfast app.kubernetes.io/managed-by=Helm
                kubectl annotate -n holdfast configmap/holdfast meta.helm.sh/release-name=holdfast
                kubectl annotate -n holdfast configmap/holdfast meta.helm.sh/release-namespace=holdfast
                kubectl annotate -n holdfast pods -l app.kubernetes.io/name=holdfast holdfast/settings=checksum
                """);
    }
}
