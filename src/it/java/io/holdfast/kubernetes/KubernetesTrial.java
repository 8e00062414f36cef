package io.holdfast.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Runs the documented procedures on a real Kubernetes. The first word of a test's name is its part in {@code tools/prove/kubernetes}. */
class KubernetesTrial extends ProcedureSteps {

    @Test
    void helmOperationsUnderTrafficLoseNothing() {
        shell.run(Procedure.HELM_INSTALL);
        awaitRollout();
        operate(new ClientPod(shell), Procedure.HELM_RESIZE, Procedure.HELM_SCALE_UP, Procedure.HELM_SCALE_DOWN);
    }

    @Test
    void helmSecuringAndReinstallingKeepTheData() {
        shell.run(commandsIn(shell.run(INSTALL_OPEN)));
        var client = new ClientPod(shell);
        secure(client, Procedure.HELM_SECURE);

        shell.run(Procedure.HELM_UNINSTALL);
        shell.run(AWAIT_STOP);
        shell.run(INSTALL + "--set secure.enabled=true");
        awaitRollout();
        client.assertDataIsIntact();
    }

    @Test
    void retentionKeepsTheClaimsWhenPruningAndDeleting() throws IOException {
        atEnd(Procedure.DELETE_POLICY.text());
        var apply = "kubectl apply -k own --prune -l trial=holdfast";
        write("own/kustomization.yaml", """
                namespace: holdfast
                resources: [../released/overlays/three]
                components: [../released/components/backup]
                labels: [{pairs: {trial: holdfast}}]
                """);
        edit("released/base/kustomization.yaml", "newTag: latest", "newTag: release");
        shell.run(apply);
        awaitRollout();
        var client = new ClientPod(shell);
        var claims = claims();

        edit("own/kustomization.yaml", "released", "k8s");
        // Another setting renames the ConfigMap, so that there is an object to prune.
        edit("k8s/base/kustomization.yaml", "literals:", "literals:\n      - LOGGING_LEVEL_ROOT=WARN");
        client.underTraffic(() -> {
            assertThat(shell.run(apply)).contains("pruned");
            awaitRollout();
        });
        for (int i = 0; i < 2; i++) {
            assertThat(shell.refusal("kubectl delete -k own")).contains("remove the label holdfast/keep");
            shell.run(AWAIT_STOP);
        }
        assertThat(claims()).hasSize(4).isEqualTo(claims);
        shell.run(apply);
        awaitRollout();
        client.assertDataIsIntact();

        shell.run(Procedure.DELETE_DATA);
        shell.run(Procedure.DELETE_POLICY);
    }

    @Test
    void notesSetUpASecureReleaseWithBackupsAndLogin() throws IOException {
        definePrometheusKinds();
        var login = Procedure.blocksAfter(Path.of("docs/operate/login.md"), "Kubernetes service accounts")
                .getFirst();
        write(
                "login.yaml",
                "properties:\n"
                        + login.replace("serviceaccount:billing", "serviceaccount:holdfast")
                                .indent(2));
        var notes = shell.run(
                INSTALL
                        + "-f login.yaml --set secure.enabled=true,backup.enabled=true,monitoring.enabled=true,serviceAccount.automount=true");

        assertThat(shell.run(commandsIn(notes) + """
                holdfast keys list
                token=$(kubectl create token -n holdfast default --audience holdfast)
                curl -sS --retry 5 --cacert "$HOLDFAST_CA" -H "Authorization: Bearer $token" "$HOLDFAST_URL/api/v1/me"
                kubectl create job -n holdfast now --from=cronjob/holdfast-backup
                kubectl wait -n holdfast --for=condition=Complete job/now --timeout=5m
                """))
                .contains("prometheus", "jwt.kubernetes:system:serviceaccount:holdfast:default");
    }

    @Test
    void founderWithALostVolumeNeverFormsASecondCluster() {
        assertThat(shell.run(INSTALL_OPEN + "--set founders=1,replicas=3")).contains("second cluster");
        awaitRollout();
        var client = new ClientPod(shell);
        assertThat(shell.run(UPGRADE)).doesNotContain("second cluster");
        awaitRollout();
        Eventually.until(() -> nodes(client, "standing").equals(List.of("VOTER", "VOTER", "VOTER")));
        shell.run(Procedure.REPLACE_VOLUME.text().replace("holdfast-1", "holdfast-0"));
        client.assertDataIsIntact();

        shell.run("kubectl scale -n holdfast statefulset/holdfast --replicas=0\n" + AWAIT_STOP);
        shell.run("""
                kubectl delete -n holdfast pvc data-holdfast-0
                kubectl scale -n holdfast statefulset/holdfast --replicas=1
                until kubectl logs -n holdfast holdfast-0 | grep 'no member of cluster'; do sleep 2; done
                kubectl scale -n holdfast statefulset/holdfast --replicas=3
                """);
        awaitRollout();
        client.assertDataIsIntact();
    }

    @Test
    void rolloutThatStallsLeavesThePreviousPodsTheirSettings() {
        shell.run(Procedure.HELM_INSTALL);
        awaitRollout();
        var client = new ClientPod(shell);

        shell.run(UPGRADE + "--set settings.HOLDFAST_JAVA_OPTS=-XX:+NoSuchOption");
        shell.run("""
                until kubectl logs -n holdfast holdfast-2 | grep NoSuchOption; do sleep 2; done
                kubectl delete -n holdfast pod holdfast-0
                kubectl wait -n holdfast --for=create pod/holdfast-0
                kubectl wait -n holdfast --for=condition=Ready pod/holdfast-0 --timeout=5m
                """);
        client.assertDataIsIntact();

        shell.run("helm rollback holdfast -n holdfast");
        awaitRollout();
        client.assertDataIsIntact();
    }

    @Test
    void templateOutputAppliesOverThatOfTheLatestRelease() throws IOException {
        var apply =
                "helm template holdfast k8s/chart -n holdfast --set image.tag=latest,founders=1,replicas=1,backup.enabled=true | kubectl apply -f -";
        shell.run("kubectl create namespace holdfast");
        shell.run(apply.replace("k8s/", "released/").replace("tag=latest", "tag=release") + " -n holdfast");
        awaitRollout();
        var claims = claims();

        assertThat(shell.refusal(apply)).contains("secure.enabled is not set");
        apply = apply.replace("--set ", "--set secure.enabled=false,");
        assertThat(shell.run(apply)).contains("statefulset.apps/holdfast configured");
        edit("k8s/chart/Chart.yaml", "\nversion: ", "\nversion: 1");
        shell.run(apply);
        awaitRollout();
        assertThat(claims()).hasSize(2).isEqualTo(claims);
    }

    @Test
    void zonesAndRolesReachTheNodes() throws IOException {
        var zones = get("nodes", "{.items[*].metadata.labels.topology\\.kubernetes\\.io/zone}");
        assumeTrue(!zones.isEmpty(), "no machine has a zone: set the label topology.kubernetes.io/zone");
        write("values.yaml", Procedure.ZONE_VALUES.text() + Procedure.DATA_NODE_VALUES.text());
        atEnd(Procedure.HELM_UNINSTALL.text());
        shell.run(INSTALL_OPEN + "-f values.yaml --set topology.fromApi=true,serviceAccount.create=true");
        awaitRollout();

        var client = new ClientPod(shell);
        client.assertDataIsIntact();
        assertThat(nodes(client, "zone")).hasSize(9).isSubsetOf(zones.split(" "));
        assertThat(nodes(client, "standing")).filteredOn("DATA"::equals).hasSize(6);
    }

    @Test
    void expansionOfAClaimIsAccepted() {
        shell.run(INSTALL_OPEN + "--set founders=1,replicas=1");
        awaitRollout();
        var storageClass = get("pvc/data-holdfast-0", "{.spec.storageClassName}");
        assumeTrue(
                get("storageclass/" + storageClass, "{.allowVolumeExpansion}").equals("true"),
                "volumes cannot be expanded: use a default storage class with allowVolumeExpansion");

        shell.run(Procedure.EXPAND_CLAIM);

        assertThat(get("pvc/data-holdfast-0", "{.spec.resources.requests.storage}"))
                .isEqualTo("20Gi");
    }

    private static String commandsIn(String notes) {
        return notes.lines().filter(line -> line.startsWith("  ")).collect(Collectors.joining("\n", "", "\n"));
    }
}
