package io.holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.holdfast.testing.Yaml;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that each overlay in {@code k8s/} has its intended effect. Checks that need no rendering run without kubectl.
 */
class KubernetesOverlaysTest {

    private static final Path K8S = Path.of("k8s");
    private static final Path OVERLAYS = K8S.resolve("overlays");
    private static final Path RULE = K8S.resolve("chart/alerts/prometheus-rule.yaml");
    /** The manifests that docs/operate/backup.md applies directly. */
    private static final Path RESTORE = K8S.resolve("restore");
    /** Cluster-scoped kinds, which have no namespace. */
    private static final Set<String> WITHOUT_NAMESPACE =
            Set.of("Namespace", "ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding");
    /** Objects of other components that "secure" and "openshift" patch if they are present. */
    private static final Set<String> COMPONENT_OBJECTS = Set.of("ServiceMonitor", "Ingress", "CronJob");
    /** The maximum {@code poll} or {@code wait} duration of a request. */
    private static final int LONGEST_REQUEST_SECONDS = 60;

    @Test
    void everyFileIsReferencedAndEveryReferencedFileExists() throws IOException {
        var named = kustomizations().flatMap(KubernetesOverlaysTest::references).toList();
        var files = files().filter(path -> !path.endsWith("kustomization.yaml") && !path.startsWith(RESTORE))
                .toList();

        assertThat(named).allMatch(Files::exists);
        assertThat(files).isNotEmpty().allMatch(named::contains);
    }

    @Test
    void everyPatchHasATargetInTheBase() throws IOException {
        var base = RenderedManifests.withoutKubectl(K8S.resolve("base"));

        kustomizations().map(KubernetesOverlaysTest::read).forEach(kustomization -> {
            for (var patch : kustomization.at("patches").items()) {
                if (COMPONENT_OBJECTS.contains(patch.at("target.kind").text())) {
                    continue;
                }
                assertThat(base.all(patch.at("target.kind").text()))
                        .as(patch.at("target.name").text())
                        .anyMatch(object -> object.at("metadata.name")
                                .text()
                                .matches(patch.at("target.name").text()));
            }
            for (var replicas : kustomization.at("replicas").items()) {
                base.object("StatefulSet", replicas.at("name").text());
            }
        });
    }

    @Test
    void eachOverlayLivesInANamespaceOfItsOwn() throws IOException {
        RenderedManifests.KUBECTL.isNeeded();
        try (var overlays = Files.list(OVERLAYS)) {
            for (var renderedManifests : overlays.map(RenderedManifests::by).toList()) {
                var namespace = renderedManifests.all("Namespace").getFirst();
                assertThat(namespace
                                .at("metadata.labels")
                                .key("pod-security.kubernetes.io/enforce")
                                .text())
                        .isEqualTo("restricted");
                assertThat(renderedManifests.objects())
                        .as(renderedManifests.name())
                        .filteredOn(object ->
                                !WITHOUT_NAMESPACE.contains(object.at("kind").text()))
                        .allMatch(object -> object.at("metadata.namespace")
                                .text()
                                .equals(namespace.at("metadata.name").text()));
            }
        }
    }

    /** Both objects must stay in the overlay, or an upgrade with {@code --prune} would delete them. */
    @Test
    void retentionPolicySelectsTheNamespaceAndTheBackupClaim() {
        RenderedManifests.KUBECTL.isNeeded();
        var backup = overlay("backup");
        var selector = backup.object("ValidatingAdmissionPolicy", "holdfast-retention")
                .at("spec.matchConstraints.objectSelector.matchLabels")
                .asMap();

        assertThat(selector).isNotEmpty();
        assertThat(List.of(
                        backup.object("Namespace", "holdfast"),
                        backup.object("PersistentVolumeClaim", "holdfast-backups")))
                .allSatisfy(object ->
                        assertThat(object.at("metadata.labels").asMap()).containsAllEntriesOf(selector));
    }

    @Test
    void overlaysThreeAndFiveHaveThatManyNodes() {
        RenderedManifests.KUBECTL.isNeeded();

        assertThat(overlay("three").replicas()).isEqualTo(3);
        assertThat(overlay("five").replicas()).isEqualTo(5);
    }

    /**
     * Any other change would restart the existing pods, and a different member list would define a different cluster.
     */
    @Test
    void grownOverlayChangesOnlyTheReplicaCount() {
        RenderedManifests.KUBECTL.isNeeded();
        var three = overlay("three");
        var grown = overlay("grown");

        assertThat(grown.replicas()).isEqualTo(5);
        assertThat(grown.settings()).isEqualTo(three.settings());
        assertThat(grown.nodes().at("spec.template").value())
                .isEqualTo(three.nodes().at("spec.template").value());
        assertThat(grown.objects())
                .extracting(RenderedManifests::nameOf)
                .containsExactlyElementsOf(
                        three.objects().stream().map(RenderedManifests::nameOf).toList());
    }

    /** Only an operator removes a node from the cluster, because pods stop for many other reasons. */
    @Test
    void stoppedPodKeepsItsMembershipAndItsVolume() {
        RenderedManifests.KUBECTL.isNeeded();
        var renderedManifests = overlay("grown");

        assertThat(renderedManifests
                        .container()
                        .at("lifecycle.preStop.exec.command")
                        .items())
                .extracting(Yaml::text)
                .containsExactly("sleep", "5");
        assertThat(renderedManifests
                        .nodes()
                        .at("spec.persistentVolumeClaimRetentionPolicy.whenScaled")
                        .text())
                .isEqualTo("Retain");
    }

    /** OpenShift rejects a pod that requests a user or group outside the range of its namespace. */
    @Test
    void openShiftChoosesTheUser() {
        RenderedManifests.KUBECTL.isNeeded();
        var security = overlay("openshift").pod().at("securityContext").asMap();

        assertThat(security)
                .doesNotContainKeys("runAsUser", "runAsGroup", "fsGroup")
                .containsEntry("runAsNonRoot", true);
    }

    @Test
    void onlyTheNodesCanReachRedis() {
        RenderedManifests.KUBECTL.isNeeded();
        var renderedManifests = overlay("redis");
        var service = renderedManifests.object(
                "Service",
                renderedManifests.settings().get("SPRING_DATA_REDIS_HOST").toString());
        var redis = renderedManifests.object(
                "StatefulSet", service.at("metadata.name").text());
        var container = redis.at("spec.template.spec.containers[0]");
        var policy = renderedManifests.object("NetworkPolicy", "holdfast-redis");
        var labels = redis.at("spec.template.metadata.labels").asMap();

        assertThat(service.at("spec.ports[0].port").number()).isEqualTo(6379);
        assertThat(service.at("spec.ports[0].targetPort").text())
                .isEqualTo(container.at("ports[0].name").text());
        assertThat(service.at("spec.selector").asMap()).isEqualTo(labels);
        assertThat(policy.at("spec.podSelector.matchLabels").asMap()).isEqualTo(labels);
        assertThat(policy.at("spec.ingress[0].from").items()).hasSize(1);
        assertThat(policy.at("spec.ingress[0].from[0].podSelector.matchLabels").asMap())
                .isEqualTo(renderedManifests
                        .nodes()
                        .at("spec.template.metadata.labels")
                        .asMap());
        assertThat(renderedManifests
                        .object("Service", "holdfast")
                        .at("spec.selector")
                        .asMap())
                .as("Redis is not a node")
                .isNotEqualTo(labels);
    }

    @Test
    void theOperatorScrapesEveryNodeOnce() {
        RenderedManifests.KUBECTL.isNeeded();
        var renderedManifests = overlay("monitored");
        var monitor = renderedManifests.object("ServiceMonitor", "holdfast");
        var wanted = monitor.at("spec.selector.matchLabels").asMap().entrySet();
        var scraped = renderedManifests.all("Service").stream()
                .filter(service ->
                        service.at("metadata.labels").asMap().entrySet().containsAll(wanted))
                .toList();
        var endpoint = monitor.at("spec.endpoints[0]");

        assertThat(scraped)
                .singleElement()
                .satisfies(service -> assertThat(
                                service.at("spec.publishNotReadyAddresses").value())
                        .isEqualTo(true));
        assertThat(scraped.getFirst().at("spec.ports").items())
                .extracting(port -> port.at("name").text())
                .contains(endpoint.at("port").text());
        assertThat(scraped.getFirst()
                        .at("metadata.labels")
                        .key(monitor.at("spec.jobLabel").text())
                        .text())
                .isEqualTo("holdfast");
        assertThat(endpoint.at("relabelings").items())
                .extracting(relabeling -> relabeling.at("targetLabel").text())
                .containsExactly("node", "holdfast_cluster");
        assertThat(renderedManifests
                        .object("NetworkPolicy", "holdfast-from-prometheus")
                        .at("spec.ingress[0].ports[0].port")
                        .text())
                .isEqualTo("http");
    }

    @Test
    void securedNodesAreScrapedWithAKeyOverTls() {
        RenderedManifests.KUBECTL.isNeeded();
        var endpoint =
                overlay("secure-monitored").object("ServiceMonitor", "holdfast").at("spec.endpoints[0]");
        var settings = overlay("secure-monitored").settings();

        assertThat(settings).containsEntry("HOLDFAST_SECURITY_AUTHENTICATION", "required");
        assertThat(endpoint.at("scheme").text()).isEqualTo("https");
        assertThat(endpoint.at("authorization.credentials").asMap())
                .containsOnly(entry("name", "holdfast-monitoring"), entry("key", "key"));
        assertThat(endpoint.at("tlsConfig.ca.secret").asMap())
                .containsOnly(entry("name", "holdfast-tls"), entry("key", "ca.crt"));
        assertThat(endpoint.at("tlsConfig.serverName").text()).isEqualTo("holdfast");
        assertThat(endpoint.at("port").text()).isEqualTo("http");
        assertThat(overlay("monitored")
                        .object("ServiceMonitor", "holdfast")
                        .at("spec.endpoints[0]")
                        .asMap())
                .doesNotContainKeys("scheme", "authorization");
    }

    @Test
    void aBackupIsSavedWithAKeyAndWithoutPrivileges() {
        RenderedManifests.KUBECTL.isNeeded();
        var saved = overlay("backup");
        var pod = saved.object("CronJob", "holdfast-backup").at("spec.jobTemplate.spec.template.spec");
        var container = pod.at("containers[0]");
        var nodeLabels = saved.nodes().at("spec.selector.matchLabels").asMap().entrySet();

        assertThat(container.at("env").items())
                .extracting(variable -> variable.at("name").text())
                .contains("HOLDFAST_KEY", "CURL_CA_BUNDLE");
        assertThat(container.at("env").items())
                .filteredOn(variable -> variable.at("name").text().equals("HOLDFAST_URL"))
                .extracting(variable -> variable.at("value").text())
                .containsExactly("https://holdfast:8080");
        assertThat(container.at("volumeMounts").items().stream()
                        .map(mount -> mount.at("name").text()))
                .containsExactlyInAnyOrderElementsOf(pod.at("volumes").items().stream()
                        .map(volume -> volume.at("name").text())
                        .toList());
        assertThat(saved.all("ConfigMap"))
                .filteredOn(map -> map.at("metadata.name")
                        .text()
                        .equals(pod.at("volumes").items().stream()
                                .filter(volume -> volume.at("name").text().equals("script"))
                                .map(volume -> volume.at("configMap.name").text())
                                .findFirst()
                                .orElseThrow()))
                .singleElement()
                .satisfies(map -> assertThat(map.at("data").asMap()).containsOnlyKeys("save"));
        assertThat(pod.at("securityContext.runAsNonRoot").value()).isEqualTo(true);
        assertThat(container.at("securityContext.readOnlyRootFilesystem").value())
                .isEqualTo(true);
        assertThat(container.at("securityContext.capabilities.drop[0]").text()).isEqualTo("ALL");
        assertThat(saved.object("CronJob", "holdfast-backup")
                        .at("spec.jobTemplate.spec.template.metadata.labels")
                        .asMap()
                        .entrySet())
                .as("services and policies for nodes leave it out")
                .doesNotContainAnyElementsOf(nodeLabels);
    }

    /** Backups are readable only by their owner, so the reading pod must run as the same user as the job. */
    @Test
    void restorePodRunsAsTheSameUserAsTheBackupJob() throws IOException {
        var job = read(K8S.resolve("components").resolve("backup").resolve("cron-job.yaml"))
                .at("spec.jobTemplate.spec.template.spec");
        var pod = read(RESTORE.resolve("backups.yaml")).at("spec");

        assertThat(pod.at("securityContext").asMap())
                .isEqualTo(job.at("securityContext").asMap());
        for (var same : List.of("image", "securityContext", "resources")) {
            assertThat(pod.at("containers[0]").key(same).value())
                    .isEqualTo(job.at("containers[0]").key(same).value());
        }
        assertThat(pod.at("volumes").items())
                .singleElement()
                .satisfies(volume -> assertThat(volume.value())
                        .isEqualTo(job.at("volumes[0]").value()));
    }

    @Test
    void eachNodeWaitsForItsArchiveAndRestoresFromIt() throws IOException {
        var nodes = RenderedManifests.withoutKubectl(K8S.resolve("base"));
        var patch = read(RESTORE.resolve("nodes.yaml")).at("spec.template.spec");
        var waiting = patch.at("initContainers[0]");
        var archive = patch.at("containers[0].env[0].value").text();

        assertThat(patch.at("containers[0].name").text())
                .isEqualTo(nodes.container().at("name").text());
        assertThat(patch.at("containers[0].env[0].name").text()).isEqualTo("HOLDFAST_RESTORE");
        assertThat(waiting.at("command[2]").text()).contains(archive);
        assertThat(waiting.at("volumeMounts").items())
                .singleElement()
                .satisfies(
                        mount -> assertThat(nodes.container().at("volumeMounts").items())
                                .extracting(Yaml::value)
                                .contains(mount.value()));
        assertThat(waiting.at("securityContext").asMap())
                .isEqualTo(nodes.container().at("securityContext").asMap());
        assertThat(nodes.environment("HOLDFAST_NODE_DATA_DIR").at("value").text())
                .as("the archive is beside the data")
                .isNotEqualTo(Path.of(archive).getParent().toString());
    }

    @Test
    void ingressTimeoutExceedsTheLongestPollAndItsTrafficIsAllowed() {
        RenderedManifests.KUBECTL.isNeeded();
        var exposed = overlay("ingress");
        var ingress = exposed.object("Ingress", "holdfast");
        var annotations = ingress.at("metadata.annotations");
        var nginx = "nginx.ingress.kubernetes.io/";

        assertThat(Integer.parseInt(
                        annotations.key(nginx + "proxy-read-timeout").text()))
                .isGreaterThan(LONGEST_REQUEST_SECONDS);
        assertThat(annotations.key(nginx + "proxy-buffering").text()).isEqualTo("off");
        assertThat(annotations.key(nginx + "backend-protocol").text()).isEqualTo("HTTPS");
        assertThat(annotations.key(nginx + "proxy-ssl-verify").text()).isEqualTo("on");
        assertServes(exposed, ingress.at("spec.rules[0].http.paths[0].backend.service.name"));
        assertAllowsTraffic(exposed, "holdfast-from-ingress", "ingress-nginx");
    }

    @Test
    void gatewayHasNoTimeoutAndItsTrafficIsAllowed() {
        RenderedManifests.KUBECTL.isNeeded();
        var exposed = overlay("gateway");
        var route = exposed.object("HTTPRoute", "holdfast");
        var policy = exposed.object("BackendTLSPolicy", "holdfast");

        assertThat(route.at("spec").asMap()).containsOnlyKeys("parentRefs", "hostnames", "rules");
        assertThat(route.at("spec.rules[0]").asMap()).containsOnlyKeys("matches", "timeouts", "backendRefs");
        assertThat(route.at("spec.rules[0].timeouts.request").text()).isEqualTo("0s");
        assertServes(exposed, route.at("spec.rules[0].backendRefs[0].name"));
        assertServes(exposed, policy.at("spec.targetRefs[0].name"));
        assertThat(policy.at("spec.validation").asMap()).containsOnlyKeys("hostname", "caCertificateRefs");
        assertThat(policy.at("spec.validation.hostname").text()).isEqualTo("holdfast");
        assertAllowsTraffic(exposed, "holdfast-from-gateway", "gateway");
    }

    private static void assertServes(RenderedManifests exposed, Yaml service) {
        assertThat(exposed.object("Service", service.text())
                        .at("spec.ports[0].port")
                        .number())
                .isEqualTo(8080);
    }

    /** Access is allowed only to the client port. */
    private static void assertAllowsTraffic(RenderedManifests exposed, String policy, String namespace) {
        var spec = exposed.object("NetworkPolicy", policy).at("spec");

        assertThat(spec.at("podSelector.matchLabels").asMap())
                .isEqualTo(exposed.nodes().at("spec.selector.matchLabels").asMap());
        assertThat(spec.at("ingress[0].from[0].namespaceSelector.matchLabels")
                        .key("kubernetes.io/metadata.name")
                        .text())
                .isEqualTo(namespace);
        assertThat(spec.at("ingress[0].ports").items())
                .extracting(port -> port.at("port").text())
                .containsExactly("http");
    }

    /** A component can only patch objects that earlier components have added. */
    @Test
    void componentsAreListedAfterTheComponentsTheyPatch() throws IOException {
        var order = List.of("monitoring", "ingress", "gateway", "backup", "secure", "openshift");
        kustomizations().map(KubernetesOverlaysTest::read).forEach(kustomization -> {
            var named = kustomization.at("components").items().stream()
                    .map(component -> Path.of(component.text()).getFileName().toString())
                    .filter(order::contains)
                    .toList();
            assertThat(named).isSortedAccordingTo(Comparator.comparing(order::indexOf));
        });
    }

    /** The operator's kinds are custom resources, so their fields are checked against an allowlist. */
    @Test
    void prometheusOperatorObjectsHaveNoUnknownFields() throws IOException {
        var folder = K8S.resolve("components").resolve("monitoring");
        var monitor = read(folder.resolve("service-monitor.yaml"));
        var rule = read(RULE);

        assertThat(List.of(monitor, rule)).allSatisfy(object -> {
            assertThat(object.at("apiVersion").text()).isEqualTo("monitoring.coreos.com/v1");
            assertThat(object.asMap()).containsOnlyKeys("apiVersion", "kind", "metadata", "spec");
        });
        assertThat(monitor.at("spec").asMap()).containsOnlyKeys("jobLabel", "selector", "endpoints");
        assertThat(monitor.at("spec.endpoints[0]").asMap()).containsOnlyKeys("port", "path", "interval", "relabelings");
        assertThat(rule.at("spec").asMap()).containsOnlyKeys("groups");
    }

    @Test
    void prometheusRuleMatchesTheTestedRules() throws IOException {
        var rule = read(RULE);

        assertThat(rule.at("spec.groups").value())
                .isEqualTo(Rules.read().file().at("groups").value());
    }

    private static RenderedManifests overlay(String name) {
        return RenderedManifests.by(OVERLAYS.resolve(name));
    }

    private static Stream<Path> files() throws IOException {
        try (var files = Files.walk(K8S)) {
            return files
                    .filter(path -> path.toString().endsWith(".yaml") && !path.startsWith(HelmChartTest.CHART))
                    .toList()
                    .stream();
        }
    }

    private static Stream<Path> kustomizations() throws IOException {
        return files().filter(path -> path.endsWith("kustomization.yaml"));
    }

    private static Stream<Path> references(Path kustomization) {
        var yaml = read(kustomization);
        return Stream.of(
                        yaml.at("resources").items().stream(),
                        yaml.at("components").items().stream(),
                        yaml.at("patches").items().stream().map(patch -> patch.at("path")))
                .flatMap(references -> references)
                .map(reference -> kustomization.resolveSibling(reference.text()).normalize());
    }

    private static Yaml read(Path file) {
        try {
            return Yaml.parse(Files.readString(file)).getFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
