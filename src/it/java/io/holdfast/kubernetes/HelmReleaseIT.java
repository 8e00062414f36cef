package io.holdfast.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.testing.ProveOnly;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Upgrades the chart of the latest release on a real Kubernetes. */
@Tag(Lane.KUBERNETES)
class HelmReleaseIT extends OnKubernetes {

    @Test
    void upgradeFromTheLatestReleaseKeepsTheVolumeAndRefusesUnsafeChanges() {
        shell.run("kubectl apply -f k8s/overlays/three/namespace.yaml");
        shell.run(INSTALL_RELEASED + "--set founders=1,replicas=1");
        awaitRollout();
        var claims = claims();

        assertThat(shell.refusal(UPGRADE.replace("--reuse-values", "--set founders=1,replicas=1")))
                .contains("secure.enabled is not set");
        shell.run(UPGRADE + "--set image.tag=latest");
        awaitRollout();

        assertThat(get("pod/holdfast-0", "{.spec.containers[0].image}")).isEqualTo("holdfast:latest");
        assertThat(claims()).isEqualTo(claims);
        assertThat(List.of(
                        "holdfast",
                        "holdfast.holdfast",
                        "holdfast.holdfast.svc",
                        "holdfast.holdfast.svc.cluster.local",
                        "holdfast-peers.holdfast",
                        "holdfast-0.holdfast-peers.holdfast"))
                .as("it stays open under each of its names")
                .allMatch(name -> statusOf(name + ":8080/api/v1/cluster").equals("200"));
        assertThat(statusOf("-H 'Host: other.holdfast' holdfast:8080/api/v1/cluster"))
                .isEqualTo("403");
        assertThat(shell.refusal(UPGRADE + "--set replicas=2,secure.enabled=true"))
                .contains("Securing a running cluster");
        assertThat(shell.refusal(UPGRADE + "--set storage.size=20Gi")).contains("A larger volume");
        shell.run(UPGRADE + "--dry-run=server --set storage.size=5120Mi");
    }

    @Test
    @ProveOnly
    void upgradeFromTheLatestReleaseUnderTrafficLosesNothing() {
        shell.run(INSTALL_RELEASED);
        awaitRollout();
        assertThat(shell.refusal(UPGRADE + "--set founders=1,replicas=2")).contains("would stop holdfast-2");
        var claims = claims();

        new ClientPod(shell).underTraffic(() -> {
            shell.run(UPGRADE + "--set image.tag=latest,backup.enabled=true --wait --timeout=9m");
            awaitRollout();
        });

        assertThat(get("pods -l app.kubernetes.io/name=holdfast", "{.items[*].spec.containers[0].image}")
                        .split(" "))
                .hasSize(3)
                .containsOnly("holdfast:latest");
        assertThat(claims()).hasSize(4).containsAll(claims);

        var revision = get("statefulset/holdfast", "{.status.updateRevision}");
        shell.run(UPGRADE);
        assertThat(get("statefulset/holdfast", "{.status.updateRevision}")).isEqualTo(revision);
    }
}
