package io.holdfast.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.testing.ProveOnly;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The procedures that recreate the StatefulSet lose no setting. The pods request more CPU than any machine has, so they
 * never start and are never ready.
 */
@Tag(Lane.KUBERNETES)
class DriftCheckIT extends OnKubernetes {

    private static final String APPLY = "kubectl apply -k k8s/overlays/five";
    private static final String STATEFUL_SET = "statefulset/holdfast";
    private static final String LOST_VARIABLE = "\n- +- name: TZ";

    @Test
    void overlayProceduresRefuseAChangeUntilItIsRecorded() throws IOException {
        var resize = withoutWaits(Procedure.RESIZE).replace("secure", "five");
        var secure = withoutWaits(Procedure.SECURE).replace("three", "five");
        atEnd(Procedure.DELETE_POLICY.text());
        edit("k8s/base/statefulset.yaml", "cpu: 100m", "cpu: 9999");
        shell.run(APPLY);
        createSecretsAfterARefusal(secure);

        checkThatChangesAreRefused(resize, secure);
        edit("k8s/base/statefulset.yaml", " env:\n", " env:\n            - {name: TZ, value: UTC}\n");
        shell.run(APPLY);

        var patchSettings = "kubectl patch -n holdfast " + settingsMap() + " -p ";
        shell.run(patchSettings + "'data: {LANG: C}'");
        assertThat(refusal(secure)).containsPattern("\n- +LANG: C");
        shell.run(patchSettings + "'data: {LANG: null}'");

        checkThatUnreadyPodsPreventOnlyARollout(resize, secure);
        assertThat(get(STATEFUL_SET, "{.spec.replicas} {..storage}")).isEqualTo("5 5Gi");
        assertThat(get(settingsMap(), "{.data.HOLDFAST_CLUSTER_MEMBERS},{.data.HOLDFAST_CLUSTER_DISCOVER}"))
                .as("a founder with an empty volume finds all other pods")
                .contains("holdfast-1.", "holdfast-2.", "holdfast-3.", "holdfast-4.")
                .doesNotContain("http:");
    }

    @Test
    void helmProceduresRefuseAChangeUntilItIsRecorded() {
        var resize = withoutWaits(Procedure.HELM_RESIZE);
        var secure = withoutWaits(Procedure.HELM_SECURE);
        // This setting remains in the values of a release whose security was turned off.
        shell.run(INSTALL_OPEN + "--set resources.requests.cpu=9999,settings.HOLDFAST_SECURITY_AUTHENTICATION=off");
        createSecretsAfterARefusal(secure);

        checkThatChangesAreRefused(resize, secure);
        shell.run(UPGRADE + "--set settings.TZ=UTC");
        checkThatInvalidValuesAreRefused(secure);

        checkThatUnreadyPodsPreventOnlyARollout(resize, secure);
        assertThat(variable("HOLDFAST_SECURITY_AUTHENTICATION")).isEqualTo("required");
    }

    @Test
    @ProveOnly
    void helmProceduresCheckWhatTheUpgradeWouldApply() throws IOException {
        var resize = withoutWaits(Procedure.HELM_RESIZE);
        var secure = withoutWaits(Procedure.HELM_SECURE);
        shell.run(INSTALL_OPEN + "--set resources.requests.cpu=9999");
        createSecretsAfterARefusal(secure);

        // The failed upgrade changes the StatefulSet, but --reuse-values ignores its values.
        shell.refusal(UPGRADE + "--set settings.TZ=UTC --wait --timeout=1s");
        assertThat(refusal(secure)).containsPattern(LOST_VARIABLE);
        assertThat(refusal(resize)).containsPattern(LOST_VARIABLE);

        // The chart takes this tag from the running nodes, so it survives a resize, but not the deletion of all pods.
        shell.run(UPGRADE + "--set image.tag=");
        assertThat(refusal(secure)).containsPattern("\n- +image: holdfast:latest");
        var template = get(STATEFUL_SET, "{.spec.template}");
        shell.run(resize);
        assertThat(get(STATEFUL_SET, "{.spec.template} {..storage}")).isEqualTo(template + " 20Gi");

        edit("k8s/chart/templates/statefulset.yaml", "minReadySeconds: 10", "minReadySeconds: 11");
        assertThat(refusal(resize)).contains("+  minReadySeconds: 11");
    }

    private void createSecretsAfterARefusal(String secure) {
        for (var secret : List.of("holdfast-keys", "holdfast-tls")) {
            assertThat(refusal(secure)).contains("\"" + secret + "\" not found");
            shell.run("kubectl create secret generic -n holdfast " + secret);
        }
    }

    /** Leaves the variable {@code TZ} in the cluster. */
    private void checkThatChangesAreRefused(String resize, String secure) {
        shell.run("kubectl annotate -n holdfast statefulset/holdfast team=billing");
        assertThat(refusal(resize)).containsPattern("\n- +team: billing");
        shell.run("kubectl annotate -n holdfast statefulset/holdfast team-");

        shell.run("kubectl set env -n holdfast statefulset/holdfast TZ=UTC");
        assertThat(refusal(resize)).containsPattern(LOST_VARIABLE);
        assertThat(refusal(secure)).containsPattern(LOST_VARIABLE);
    }

    /** The chart rejects the first value. The second needs cert-manager, which the cluster lacks. */
    private void checkThatInvalidValuesAreRefused(String secure) {
        assertThat(refusal(secure.replace("=required", "=required,secure.dnsNames={a.example}")))
                .contains("applies only to a certificate from cert-manager");
        assertThat(refusal(secure.replace("=required", "=required,secure.issuerRef.name=ca")))
                .contains("no matches for kind \"Certificate\"");
    }

    /** After a restart, a resize would start a rollout. Securing stops all pods anyway, so it proceeds. */
    private void checkThatUnreadyPodsPreventOnlyARollout(String resize, String secure) {
        shell.run("kubectl rollout restart -n holdfast statefulset/holdfast");
        assertThat(refusal(resize)).contains("can lose the majority");

        shell.run(secure);
        assertThat(get(STATEFUL_SET, "{..readinessProbe.httpGet.scheme}")).isEqualTo("HTTPS");
        assertThat(variable("TZ")).isEqualTo("UTC");
    }

    /** Asserts that the commands fail without changing the StatefulSet, and returns their output. */
    private String refusal(String commands) {
        var identity = "{.metadata.uid} {.metadata.generation}";
        var before = get(STATEFUL_SET, identity);
        var output = shell.refusal(commands);
        assertThat(get(STATEFUL_SET, identity)).isEqualTo(before);
        return output;
    }

    private String variable(String name) {
        return get(STATEFUL_SET, "{..env[?(@.name==\"" + name + "\")].value}");
    }

    private String settingsMap() {
        return "configmap/" + get(STATEFUL_SET, "{..configMapRef.name}");
    }

    private static String withoutWaits(Procedure procedure) {
        return procedure.text().split("&& kubectl (wait|rollout status)")[0];
    }
}
