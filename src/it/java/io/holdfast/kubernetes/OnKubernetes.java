package io.holdfast.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.harness.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/**
 * Gives each test the namespace {@code holdfast}, and a directory with copies of the current manifests ({@code k8s}) and
 * those of the latest release ({@code released}). The cluster must have the images {@code holdfast:latest} and {@code
 * holdfast:release}.
 */
abstract class OnKubernetes {

    static final String UPGRADE = "helm upgrade holdfast k8s/chart -n holdfast --reuse-values ";
    static final String INSTALL =
            "helm install holdfast k8s/chart -n holdfast --create-namespace --set image.tag=latest ";
    static final String INSTALL_OPEN = INSTALL + "--set secure.enabled=false ";
    static final String INSTALL_RELEASED =
            "helm install holdfast released/chart -n holdfast --create-namespace --set image.tag=release ";
    static final String FIND_INSTALLATION =
            "kubectl get namespace/holdfast validatingadmissionpolicy/holdfast-retention --ignore-not-found";

    private static final String JAVA_OPTIONS = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xms256m";

    private final Deque<String> cleanup = new ArrayDeque<>();

    OperatorShell shell;

    @RegisterExtension
    final AfterTestExecutionCallback diagnostics = context -> {
        if (context.getExecutionException().orElse(null) instanceof AssertionError) {
            System.out.println(shell.attempt("""
                    kubectl get -n holdfast events,pvc,pods
                    kubectl logs -n holdfast -l app.kubernetes.io/name=holdfast --prefix --tail=40 --ignore-errors
                    """).output());
        }
    };

    @BeforeEach
    void prepare(@TempDir Path directory, TestInfo test) throws IOException {
        assumeTrue(
                System.getProperty(OperatorShell.KUBECONFIG) != null,
                "no cluster was given: run tools/prove/kubernetes");
        Progress.report(test.getDisplayName());
        shell = new OperatorShell(directory);
        for (var path : List.of("docker/grafana", "src/test/resources/kubernetes")) {
            FileSystemUtils.copyRecursively(Path.of(path), directory.resolve(path.replace("src/test/resources/", "")));
        }
        copyManifests(Path.of("k8s"), "k8s");
        copyManifests(Path.of("target/release/k8s"), "released");
        assertThat(shell.run(FIND_INSTALLATION))
                .as("the tests delete what they use, so they need a cluster without Holdfast")
                .isEmpty();
        atEnd("kubectl delete -n holdfast statefulsets --all\nkubectl delete -n holdfast pods --all --now\n"
                + Procedure.DELETE_DATA.text());
    }

    @AfterEach
    void cleanUp() {
        cleanup.forEach(commands -> shell.attempt(commands));
    }

    /** The copies request less CPU and tune the JVM for startup, so that all pods fit on a small machine. */
    private void copyManifests(Path source, String copy) throws IOException {
        FileSystemUtils.copyRecursively(source, shell.directory().resolve(copy));
        edit(copy + "/chart/values.yaml", "\nsettings: {}", "\nsettings: {HOLDFAST_JAVA_OPTS: '" + JAVA_OPTIONS + "'}");
        edit(copy + "/chart/values.yaml", "\nresources: {}", "\nresources: {requests: {cpu: 100m}}");
        edit(copy + "/base/kustomization.yaml", "literals:", "literals:\n      - HOLDFAST_JAVA_OPTS=" + JAVA_OPTIONS);
        edit(copy + "/base/statefulset.yaml", "cpu: 250m", "cpu: 100m");
    }

    /** Registers commands to run after the test, in reverse order. They may fail if the test has not created their objects. */
    void atEnd(String commands) {
        cleanup.push(commands);
    }

    void write(String file, String text) throws IOException {
        var path = shell.directory().resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text);
    }

    void edit(String file, String from, String to) throws IOException {
        var text = Files.readString(shell.directory().resolve(file));
        assertThat(text).contains(from);
        write(file, text.replace(from, to));
    }

    void awaitRollout() {
        shell.run("kubectl rollout status -n holdfast statefulset/holdfast");
    }

    String get(String objects, String jsonPath) {
        return shell.run("kubectl get -n holdfast " + objects + " -o jsonpath='" + jsonPath + "'");
    }

    /** The status of a request that {@code curl} sends with these arguments from the first pod. */
    String statusOf(String arguments) {
        return shell.run("kubectl exec -n holdfast holdfast-0 -- curl -s --retry 10 --retry-all-errors -o /dev/null"
                + " -w '%{http_code}' " + arguments);
    }

    /** Identifies each claim; the result changes if one is replaced or marked for deletion. */
    List<String> claims() {
        return List.of(
                get("pvc", "{range .items[*]}{.metadata.name}/{.metadata.uid}{.metadata.deletionTimestamp} {end}")
                        .split(" "));
    }
}
