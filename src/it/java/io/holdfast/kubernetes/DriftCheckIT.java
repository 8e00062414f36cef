package io.holdfast.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The procedures that recreate the StatefulSet refuse to drop a change made with {@code kubectl}. The pods request more
 * CPU than any machine has, so they never start and are never ready.
 */
@Tag(Lane.KUBERNETES)
class DriftCheckIT extends OnKubernetes {

    private static final String APPLY = "kubectl apply -k k8s/overlays/three";

    @Test
    void changeOutsideTheOverlayIsRefusedUntilItIsRecorded() throws IOException {
        atEnd(Procedure.DELETE_POLICY.text());
        edit("k8s/base/statefulset.yaml", "cpu: 100m", "cpu: 9999");
        shell.run(APPLY);

        checkRefusals(Procedure.RESIZE, Procedure.CHECK_DRIFT);
        edit("k8s/base/statefulset.yaml", " env:\n", " env:\n            - {name: TZ, value: UTC}\n");
        shell.run(APPLY);
        checkThatOnlyARestartIsRefused(Procedure.RESIZE, Procedure.CHECK_DRIFT);

        var settings = get("statefulset/holdfast", "{..configMapRef.name}");
        shell.run("kubectl patch -n holdfast configmap/" + settings + " -p 'data: {LANG: C}'");
        assertThat(refusal(Procedure.CHECK_DRIFT)).containsPattern("\n- +LANG: C");
        assertThat(shell.run("cat k8s/base/statefulset.yaml")).contains("storage: 5Gi");
    }

    @Test
    void changeOutsideTheValuesIsRefusedUntilItIsRecorded() {
        shell.run(INSTALL + "--set resources.requests.cpu=9999");

        checkRefusals(Procedure.HELM_RESIZE, Procedure.HELM_CHECK_DRIFT);
        shell.run(UPGRADE + "--set settings.TZ=UTC");
        checkThatOnlyARestartIsRefused(Procedure.HELM_RESIZE, Procedure.HELM_CHECK_DRIFT);
    }

    @Test
    void helmChecksCompareWhatTheUpgradeWouldApply() throws IOException {
        shell.run(INSTALL + "--set resources.requests.cpu=9999");

        // The failed upgrade changes the StatefulSet, but --reuse-values ignores its values.
        shell.refusal(UPGRADE + "--set settings.TZ=UTC --wait --timeout=1s");
        assertThat(refusal(Procedure.HELM_CHECK_DRIFT)).containsPattern("\n- +- name: TZ");
        assertThat(refusal(Procedure.HELM_RESIZE)).containsPattern("\n- +- name: TZ");

        // The chart takes this tag from the running nodes, so it survives a resize, but not the deletion of all pods.
        shell.run(UPGRADE + "--set image.tag=");
        assertThat(refusal(Procedure.HELM_CHECK_DRIFT)).containsPattern("\n- +image: holdfast:latest");
        var template = get("statefulset/holdfast", "{.spec.template}");
        shell.run(withoutWaits(Procedure.HELM_RESIZE));
        assertThat(get("statefulset/holdfast", "{.spec.template} {..storage}")).isEqualTo(template + " 20Gi");

        edit("k8s/chart/templates/statefulset.yaml", "minReadySeconds: 10", "minReadySeconds: 11");
        assertThat(refusal(Procedure.HELM_RESIZE)).contains("+  minReadySeconds: 11");
    }

    /** Leaves the variable {@code TZ} in the cluster. */
    private void checkRefusals(Procedure resize, Procedure checkDrift) {
        assertThat(shell.run(checkDrift)).contains("matches");

        shell.run("kubectl annotate -n holdfast statefulset/holdfast team=billing");
        assertThat(refusal(checkDrift)).containsPattern("\n- +team: billing");
        shell.run("kubectl annotate -n holdfast statefulset/holdfast team-");

        shell.run("kubectl set env -n holdfast statefulset/holdfast TZ=UTC");
        assertThat(refusal(checkDrift)).containsPattern("\n- +- name: TZ");
        assertThat(refusal(resize)).containsPattern("\n- +- name: TZ");
    }

    /** Pods that are not ready prevent a resize only if it would restart the others, and never prevent securing. */
    private void checkThatOnlyARestartIsRefused(Procedure resize, Procedure checkDrift) {
        assertThat(shell.run(checkDrift.text().replace("--ignore-restart", ""))).contains("matches");
        shell.run("kubectl rollout restart -n holdfast statefulset/holdfast");
        assertThat(refusal(resize)).contains("can lose the majority");
        assertThat(shell.run(checkDrift)).contains("matches");
    }

    private String refusal(Procedure procedure) {
        var identity = "{.metadata.uid} {.metadata.generation}";
        var before = get("statefulset/holdfast", identity);
        var output = shell.refusal(withoutWaits(procedure));
        assertThat(get("statefulset/holdfast", identity)).isEqualTo(before);
        return output;
    }

    private static String withoutWaits(Procedure procedure) {
        return procedure.text().split("&& kubectl wait")[0];
    }
}
