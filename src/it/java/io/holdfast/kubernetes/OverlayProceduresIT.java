package io.holdfast.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.testing.ProveOnly;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows {@code k8s/README.md} with the overlays. {@link KubernetesTrial} runs the alternatives for Helm. */
@Tag(Lane.KUBERNETES)
class OverlayProceduresIT extends ProcedureSteps {

    @Test
    @ProveOnly
    void uninstallingKeepsTheDataUntilItIsDeleted() {
        install();
        uninstall();
    }

    @Test
    @ProveOnly
    void pageWorksFromTopToBottomAndLosesNothing() throws IOException {
        install();
        checkOwnOverlay();
        var client = new ClientPod(shell);

        operate(client, Procedure.RESIZE, Procedure.SCALE_UP, Procedure.SCALE_DOWN);
        checkThatNoApplyStopsANode();
        removeFourthNode(client);
        monitor();
        uninstall();
    }

    @Test
    @ProveOnly
    void securingAnOpenClusterKeepsTheData() {
        atEnd(Procedure.DELETE_POLICY.text());
        shell.run("kubectl apply -k k8s/overlays/three");
        awaitRollout();

        secure(new ClientPod(shell), Procedure.SECURE);
    }

    private void install() {
        atEnd(Procedure.DELETE_POLICY.text());
        shell.run(Procedure.INSTALL);
        assertThat(shell.run(Procedure.CHECK_LEADER)).containsPattern("holdfast-\\d leads");
        assertThat(statusOf("-k https://holdfast:8080/api/v1/backup")).isEqualTo("401");

        var versions = get("secrets", "{..resourceVersion}");
        shell.run(Procedure.CREATE_SECRETS);
        assertThat(get("secrets", "{..resourceVersion}")).isEqualTo(versions);
    }

    private void checkOwnOverlay() throws IOException {
        definePrometheusKinds();
        write("k8s/overlays/own/kustomization.yaml", Procedure.OWN_OVERLAY.text());
        assertThat(shell.run("kubectl apply -k k8s/overlays/own --dry-run=server"))
                .contains("servicemonitor");
    }

    /** The manifest has followed the scaling, and a resize refuses one that has not. */
    private void checkThatNoApplyStopsANode() throws IOException {
        shell.run("kubectl diff -k k8s/overlays/secure");
        edit("k8s/base/statefulset.yaml", "replicas: 4", "replicas: 3");
        assertThat(shell.refusal(Procedure.RESIZE.text())).contains("replicas: 3");
        assertThat(get("statefulset/holdfast", "{.spec.replicas}")).isEqualTo("4");
    }

    /** The page says to proceed one node at a time, down to three. */
    private void removeFourthNode(ClientPod client) {
        shell.run((Procedure.VARIABLES.text() + Procedure.REMOVE_NODE.text() + Procedure.SCALE_DOWN.text())
                .replace("holdfast-4", "holdfast-3")
                .replaceAll("(?<=replicas=|replicas: )4", "3"));
        assertThat(nodes(client, "standing")).filteredOn("VOTER"::equals).hasSize(3);
    }

    private void monitor() {
        shell.run(Procedure.MONITORING_KEY);
        assertThat(get("secret/holdfast-monitoring", "{.data.key}")).isNotEmpty();
        shell.run("kubectl create namespace monitoring");
        atEnd("kubectl delete namespace monitoring");
        shell.run(Procedure.DASHBOARD);
    }

    private void uninstall() {
        var claims = claims();
        shell.run(Procedure.UNINSTALL);
        shell.run(AWAIT_STOP);
        assertThat(claims()).hasSize(3).isEqualTo(claims);

        shell.run(Procedure.DELETE_DATA);
        shell.run(Procedure.DELETE_POLICY);
        assertThat(shell.run(FIND_INSTALLATION)).isEmpty();
    }
}
