package io.holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import io.holdfast.api.HttpFile;
import io.holdfast.testing.Yaml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Renders {@code k8s/base} and each overlay with {@code kubectl kustomize}, and checks that the objects are valid and
 * consistent with each other, the image and the server. Without kubectl, only the base is checked.
 */
class KubernetesFilesTest {

    private static final Path BASE = Path.of("k8s", "base");
    private static final Path OVERLAYS = Path.of("k8s", "overlays");
    /** Spring's default timeout for a graceful shutdown. */
    private static final int SHUTDOWN_SECONDS = 30;

    /** Custom resource kinds, defined by an operator or a gateway. */
    private static final Set<String> CUSTOM_KINDS = Set.of("monitoring.coreos.com/v1", "gateway.networking.k8s.io/v1");

    private static List<RenderedManifests> all;

    @BeforeAll
    static void render() throws IOException {
        if (!RenderedManifests.KUBECTL.isInstalled()) {
            all = List.of(RenderedManifests.withoutKubectl(BASE));
            return;
        }
        try (var overlays = Files.list(OVERLAYS)) {
            all = Stream.concat(Stream.of(BASE), overlays.sorted())
                    .map(RenderedManifests::by)
                    .toList();
        }
    }

    static List<RenderedManifests> all() {
        return all;
    }

    @ParameterizedTest
    @MethodSource("all")
    void everyObjectIsValidForTheKubernetesApi(RenderedManifests renderedManifests) throws Exception {
        for (var object : renderedManifests.objects()) {
            if (CUSTOM_KINDS.contains(object.at("apiVersion").text())) {
                continue; // KubernetesOverlaysTest checks their fields against an allowlist
            }
            var type = Class.forName(
                    "io.kubernetes.client.openapi.models.V1" + object.at("kind").text());
            type.getMethod("validateJsonElement", JsonElement.class)
                    .invoke(null, new Gson().toJsonTree(object.value()));
        }
    }

    @ParameterizedTest
    @MethodSource("all")
    void everySelectorSelectsThePods(RenderedManifests renderedManifests) {
        var labels = renderedManifests
                .nodes()
                .at("spec.template.metadata.labels")
                .asMap()
                .entrySet();
        var policy = renderedManifests.object("NetworkPolicy", "holdfast");
        var selectors = List.of(
                renderedManifests.nodes().at("spec.selector.matchLabels"),
                renderedManifests.object("Service", "holdfast").at("spec.selector"),
                renderedManifests.object("Service", "holdfast-peers").at("spec.selector"),
                renderedManifests.object("PodDisruptionBudget", "holdfast").at("spec.selector.matchLabels"),
                policy.at("spec.podSelector.matchLabels"),
                policy.at("spec.ingress[0].from[0].podSelector.matchLabels"),
                renderedManifests.pod().at("topologySpreadConstraints[0].labelSelector.matchLabels"),
                renderedManifests
                        .pod()
                        .at("affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution[0]"
                                + ".podAffinityTerm.labelSelector.matchLabels"));

        assertThat(selectors).allSatisfy(selector -> {
            assertThat(selector.asMap()).isNotEmpty();
            assertThat(labels).containsAll(selector.asMap().entrySet());
        });
    }

    @ParameterizedTest
    @MethodSource("all")
    void servicesAndPoliciesNamePortsThatTheContainerHas(RenderedManifests renderedManifests) {
        var has = renderedManifests.container().at("ports").items().stream()
                .map(port -> port.at("name").text())
                .toList();
        var policy = renderedManifests.object("NetworkPolicy", "holdfast");
        var named = new ArrayList<String>();
        for (String service : List.of("holdfast", "holdfast-peers")) {
            renderedManifests
                    .object("Service", service)
                    .at("spec.ports")
                    .items()
                    .forEach(port -> named.add(port.at("targetPort").text()));
        }
        for (var rule : policy.at("spec.ingress").items()) {
            rule.at("ports").items().forEach(port -> named.add(port.at("port").text()));
        }

        assertThat(named).isNotEmpty().isSubsetOf(has);
        assertThat(policy.at("spec.ingress[1].ports").items())
                .as("only the nodes may reach the Raft port")
                .noneMatch(port -> port.at("port").text().equals("raft"));
    }

    @ParameterizedTest
    @MethodSource("all")
    void theNodesFindEachOtherBeforeTheyAreReady(RenderedManifests renderedManifests) {
        var nodes = renderedManifests.nodes();
        var peers =
                renderedManifests.object("Service", nodes.at("spec.serviceName").text());

        assertThat(peers.at("spec.clusterIP").text()).isEqualTo("None");
        assertThat(peers.at("spec.publishNotReadyAddresses").value()).isEqualTo(true);
        assertThat(nodes.at("spec.podManagementPolicy").text()).isEqualTo("Parallel");
        assertThat(renderedManifests
                        .object("Service", "holdfast")
                        .at("spec.publishNotReadyAddresses")
                        .isThere())
                .isFalse();
    }

    @ParameterizedTest
    @MethodSource("all")
    void theMemberListNamesTheFirstPodsAtTheirOwnAddresses(RenderedManifests renderedManifests) {
        var service = renderedManifests.nodes().at("spec.serviceName").text();
        var members = renderedManifests
                .settings()
                .get("HOLDFAST_CLUSTER_MEMBERS")
                .toString()
                .split(",");
        var expected = IntStream.range(0, members.length)
                .mapToObj(i -> "holdfast-" + i)
                .map(name -> "%1$s/%1$s.%2$s:%3$s/%5$s://%1$s.%2$s:%4$s"
                        .formatted(
                                name,
                                service,
                                renderedManifests.port("raft"),
                                renderedManifests.port("http"),
                                scheme(renderedManifests)))
                .toList();

        assertThat(members).hasSizeBetween(3, renderedManifests.replicas()).containsExactlyElementsOf(expected);
        assertThat(renderedManifests
                        .environment("HOLDFAST_NODE_ID")
                        .at("valueFrom.fieldRef.fieldPath")
                        .text())
                .as("a node is named as its pod")
                .isEqualTo("metadata.name");
        assertThat(renderedManifests
                        .environment("HOLDFAST_NODE_HOST")
                        .at("value")
                        .text())
                .as("an unlisted pod joins with an address of the same kind")
                .isEqualTo("$(HOLDFAST_NODE_ID)." + service);
        assertThat(renderedManifests.settings()).containsEntry("HOLDFAST_ROUTING", "forward");
    }

    @ParameterizedTest
    @MethodSource("all")
    void zoneAndRegionComeFromThePodLabels(RenderedManifests renderedManifests) {
        assertThat(Stream.of("HOLDFAST_NODE_ZONE", "HOLDFAST_NODE_REGION").map(renderedManifests::environment))
                .extracting(
                        variable -> variable.at("valueFrom.fieldRef.fieldPath").text())
                .containsExactly(
                        "metadata.labels['topology.kubernetes.io/zone']",
                        "metadata.labels['topology.kubernetes.io/region']");
    }

    /** Probes and clients use the same scheme. */
    private static String scheme(RenderedManifests renderedManifests) {
        var secure = renderedManifests.settings().containsKey("SERVER_SSL_BUNDLE");
        var probe = renderedManifests.container().at("readinessProbe.httpGet.scheme");
        assertThat(probe.isThere() && probe.text().equals("HTTPS")).isEqualTo(secure);
        return secure ? "https" : "http";
    }

    @ParameterizedTest
    @MethodSource("all")
    void disruptionBudgetPreservesAMajority(RenderedManifests renderedManifests) {
        int unavailable = renderedManifests
                .object("PodDisruptionBudget", "holdfast")
                .at("spec.maxUnavailable")
                .number();

        assertThat(renderedManifests.replicas() % 2).isOne();
        assertThat(renderedManifests.replicas() - unavailable).isGreaterThan(renderedManifests.replicas() / 2);
    }

    @ParameterizedTest
    @MethodSource("all")
    void terminationGracePeriodCoversShutdown(RenderedManifests renderedManifests) {
        int pause = Integer.parseInt(renderedManifests
                .container()
                .at("lifecycle.preStop.exec.command[1]")
                .text());

        assertThat(renderedManifests.pod().at("terminationGracePeriodSeconds").number())
                .isGreaterThan(pause + SHUTDOWN_SECONDS);
    }

    /** The examples are tested against real nodes, so every path in them is known to exist. */
    @ParameterizedTest
    @MethodSource("all")
    void probesUsePathsThatTheServerServes(RenderedManifests renderedManifests) throws IOException {
        var examples = HttpFile.read(Path.of("http-tests", "cluster.http")).examples().stream()
                .map(example -> example.url().replaceFirst("^\\{\\{\\w+}}", ""))
                .toList();

        assertThat(probe(renderedManifests, "startupProbe"))
                .isEqualTo("/actuator/health/liveness")
                .isIn(examples);
        assertThat(probe(renderedManifests, "livenessProbe")).isEqualTo("/actuator/health/liveness");
        assertThat(probe(renderedManifests, "readinessProbe"))
                .isEqualTo("/actuator/health/readiness")
                .isIn(examples);
    }

    @ParameterizedTest
    @MethodSource("all")
    void containerRunsAsTheImageUserAndWritesOnlyToItsVolumes(RenderedManifests renderedManifests) throws IOException {
        var image = Files.readString(Path.of("Dockerfile"));
        var mounts = renderedManifests.container().at("volumeMounts").items().stream()
                .filter(mount -> !mount.at("readOnly").isThere())
                .map(mount -> mount.at("mountPath").text())
                .toList();

        var user = renderedManifests.pod().at("securityContext.runAsUser");

        assertThat(image)
                .as("on OpenShift the namespace decides about the user")
                .contains(user.isThere() ? "USER " + user.text() + ":" : "chmod 770 /data")
                .contains("EXPOSE " + renderedManifests.port("http") + " " + renderedManifests.port("raft"));
        assertThat(mounts).containsExactlyInAnyOrder("/data", "/tmp");
        assertThat(renderedManifests
                        .environment("HOLDFAST_NODE_DATA_DIR")
                        .at("value")
                        .text())
                .startsWith("/data/");
    }

    /** The requirements of the Pod Security Standard "restricted", plus a read-only root file system. */
    @ParameterizedTest
    @MethodSource("all")
    void noPodRequestsPrivileges(RenderedManifests renderedManifests) {
        for (var set : renderedManifests.all("StatefulSet")) {
            var pod = set.at("spec.template.spec");
            assertThat(pod.at("securityContext.runAsNonRoot").value()).isEqualTo(true);
            assertThat(pod.at("securityContext.seccompProfile.type").text()).isEqualTo("RuntimeDefault");
            assertThat(pod.at("automountServiceAccountToken").value()).isEqualTo(false);
            assertThat(pod.at("enableServiceLinks").value()).isEqualTo(false);
            assertThat(pod.at("containers").items()).isNotEmpty().allSatisfy(container -> {
                var security = container.at("securityContext");
                assertThat(security.at("readOnlyRootFilesystem").value()).isEqualTo(true);
                assertThat(security.at("allowPrivilegeEscalation").value()).isEqualTo(false);
                assertThat(security.at("capabilities.drop[0]").text()).isEqualTo("ALL");
                assertThat(container.at("resources.limits.memory").isThere()).isTrue();
                assertThat(container.at("resources.requests").asMap()).containsKeys("cpu", "memory");
            });
        }
    }

    @ParameterizedTest
    @MethodSource("all")
    void objectsReferencedByPodsExist(RenderedManifests renderedManifests) {
        for (var set : renderedManifests.all("StatefulSet")) {
            var pod = set.at("spec.template.spec");
            var volumes = Stream.concat(
                            pod.at("volumes").items().stream().map(volume -> volume.at("name")),
                            set.at("spec.volumeClaimTemplates").items().stream()
                                    .map(claim -> claim.at("metadata.name")))
                    .map(Yaml::text)
                    .toList();
            var mounted = pod.at("containers").items().stream()
                    .flatMap(container -> container.at("volumeMounts").items().stream())
                    .map(mount -> mount.at("name").text())
                    .toList();

            assertThat(mounted).containsExactlyInAnyOrderElementsOf(volumes);
            assertThat(set.at("spec.template.metadata.labels").asMap().entrySet())
                    .containsAll(set.at("spec.selector.matchLabels").asMap().entrySet());
            renderedManifests.object("Service", set.at("spec.serviceName").text());
            pod.at("containers[0].envFrom")
                    .items()
                    .forEach(from -> renderedManifests.object(
                            "ConfigMap", from.at("configMapRef.name").text()));
        }
    }

    private static String probe(RenderedManifests renderedManifests, String kind) {
        var get = renderedManifests.container().at(kind).at("httpGet");
        assertThat(get.at("port").text()).isEqualTo("http");
        return get.at("path").text();
    }
}
