package io.holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.fixture.Tool;
import io.holdfast.testing.Yaml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The Helm chart renders the same objects as the overlays, and rejects invalid values. */
class HelmChartTest {

    static final Path CHART = Path.of("k8s", "chart");

    private static final Tool HELM = new Tool("helm");

    /** The hash suffix in the name of a generated ConfigMap or Job. */
    private static final String MAP_DIGEST = "-[a-z0-9]{10}$";

    private static final Set<String> RELEASE_LABELS = Set.of(
            "app.kubernetes.io/instance", "app.kubernetes.io/version", "app.kubernetes.io/managed-by", "helm.sh/chart");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "three            | replicas=3",
                "five             | founders=5,replicas=5",
                "grown            | replicas=5",
                "data-nodes       | replicas=9,voters=3,dataNodes.enabled=true,settings.HOLDFAST_DATA_GROUPS=9",
                "secure           | secure.enabled=true",
                "monitored        | monitoring.enabled=true",
                "secure-monitored | monitoring.enabled=true,secure.enabled=true",
                "ingress          | ingress.enabled=true,secure.enabled=true",
                "gateway          | gateway.enabled=true,secure.enabled=true",
                "backup           | backup.enabled=true,secure.enabled=true",
                "openshift        | anyUser=true"
            })
    void chartRendersTheSameObjectsAsTheOverlay(String overlay, String values) {
        HELM.isNeeded();
        RenderedManifests.KUBECTL.isNeeded();

        var chart = byName(chart("image.tag=latest," + values));
        var kustomized = byName(withInlineSettings(RenderedManifests.by(Path.of("k8s", "overlays", overlay))));

        kustomized.keySet().removeIf(name -> name.matches("(Namespace|ConfigMap) holdfast|.* holdfast-retention"));
        // Only the chart needs this job, because Helm waits for volume claims to be bound.
        chart.remove("Job holdfast-bind-backups");
        assertThat(chart.keySet()).isEqualTo(kustomized.keySet());
        chart.forEach((name, object) -> assertThat(object).as(name).isEqualTo(kustomized.get(name)));
    }

    @Test
    void chartValuesAreAppliedToTheNodes() {
        HELM.isNeeded();
        var objects = new RenderedManifests(
                "chart",
                chart("image.repository=registry.example/holdfast,image.tag=0.1.0,settings.HOLDFAST_DATA_REPLICAS=5,"
                        + "resources.limits.memory=2Gi,storage.className=fast,priorityClassName=high"));

        assertThat(objects.container().at("image").text()).isEqualTo("registry.example/holdfast:0.1.0");
        assertThat(objects.container().at("resources").value())
                .isEqualTo(
                        Map.of("limits", Map.of("memory", "2Gi"), "requests", Map.of("cpu", "250m", "memory", "2Gi")));
        assertThat(objects.environment("HOLDFAST_DATA_REPLICAS").at("value").value())
                .isEqualTo("5");
        assertThat(objects.pod().at("priorityClassName").text()).isEqualTo("high");
        assertThat(objects.nodes()
                        .at("spec.volumeClaimTemplates[0].spec.storageClassName")
                        .text())
                .isEqualTo("fast");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "replicas=1           | raise replicas",
                "founders=4           | founders",
                "storage.size=much    | size",
                "replica=5            | replica",
                "ingress.enabled=true | secure.enabled",
                "gateway.enabled=true | secure.enabled",
                "settings.data-dir=/x | data-dir",
                "service.type=NodePort | secure.enabled",
                "voters=1 | raise voters",
                "voters=3,settings.HOLDFAST_CLUSTER_VOTERS=5 | remove one",
                "settings.A=1,secretSettings.A.name=a,secretSettings.A.key=b | remove one",
                "properties.a=b,settings.SPRING_APPLICATION_JSON=c | remove one",
                "topology.fromApi=true | serviceAccount.create",
                "serviceAccount.annotations.a=b | serviceAccount.create",
                "secure.issuerRef.name=ca | secure.enabled",
                "podLabels.app\\.kubernetes\\.io/name=a | fullnameOverride",
                "enabled=false | parent chart"
            })
    void invalidValuesAreRejected(String values, String named) {
        HELM.isNeeded();

        assertThatThrownBy(() -> chart(values))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(named);
    }

    /** Without access to the cluster, as with GitOps, a new release cannot be told from one that runs without keys. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void releaseMustChooseWhetherItRequiresKeys(boolean isUpgrade) {
        HELM.isNeeded();

        assertThatThrownBy(() -> HELM.run("template", CHART.toString(), "--is-upgrade=" + isUpgrade))
                .hasMessageContaining("secure.enabled is not set");
    }

    @Test
    void openNodesServeTheHostsOfTheIngressAndTheGateway() {
        HELM.isNeeded();
        var objects = new RenderedManifests(
                "chart",
                chart(
                        "publishWithoutAuthentication=true,ingress.enabled=true,ingress.host=a.example,gateway.enabled=true,"
                                + "gateway.host=b.example,settings.HOLDFAST_SECURITY_ALLOWED_HOSTS=own.example"));

        assertThat(objects.environment("HOLDFAST_SECURITY_ALLOWED_HOSTS")
                        .at("value")
                        .text())
                .isEqualTo("own.example,a.example,b.example");
    }

    @ParameterizedTest
    @ValueSource(strings = {"requests.memory=2Gi", "limits.memory=512Mi"})
    void oneMemoryValueSetsBothRequestAndLimit(String value) {
        HELM.isNeeded();
        var resources = new RenderedManifests("chart", chart("resources." + value))
                .container()
                .at("resources");

        assertThat(resources.at("requests.memory").text())
                .isEqualTo(resources.at("limits.memory").text())
                .isEqualTo(value.substring(value.indexOf('=') + 1));
    }

    @Test
    void backupsOutliveTheReleaseAndUseTheSchedulingValues() {
        HELM.isNeeded();
        var objects = chart(
                        "backup.enabled=true,backup.image=registry.example/curl,image.pullSecrets[0].name=pull,nodeSelector.disk=ssd,tolerations[0].key=dedicated")
                .stream()
                .collect(Collectors.toMap(
                        object -> RenderedManifests.nameOf(object).replaceFirst(MAP_DIGEST, ""), object -> object));

        assertThat(objects.get("PersistentVolumeClaim holdfast-backups")
                        .at("metadata.annotations")
                        .value())
                .isEqualTo(Map.of("helm.sh/resource-policy", "keep"));
        assertThat(List.of(
                        objects.get("CronJob holdfast-backup").at("spec.jobTemplate.spec.template.spec"),
                        objects.get("Job holdfast-bind-backups").at("spec.template.spec")))
                .allSatisfy(pod -> assertThat(Stream.of(
                                        "containers[0].image",
                                        "imagePullSecrets[0].name",
                                        "nodeSelector.disk",
                                        "tolerations[0].key")
                                .map(path -> pod.at(path).text()))
                        .containsExactly("registry.example/curl", "pull", "ssd", "dedicated"));
    }

    @Test
    void chartVersionMatchesTheProjectVersion() throws IOException {
        var project = Files.readString(Path.of("pom.xml")).replaceFirst("(?s)<parent>.*</parent>", "");
        var chart = Yaml.parse(Files.readString(CHART.resolve("Chart.yaml"))).getFirst();

        assertThat(project).contains("<version>" + chart.at("appVersion").text() + "</version>");
    }

    private static List<Yaml> chart(String values) {
        return Yaml.parse(HELM.run(
                "template",
                "holdfast",
                CHART.toString(),
                "--namespace",
                "holdfast",
                "--set",
                "secure.enabled=false," + values));
    }

    /** Copies the settings from their ConfigMap to the pod template, where the chart has them. */
    private static List<Yaml> withInlineSettings(RenderedManifests overlay) {
        var variables =
                new ArrayList<Object>((List<?>) overlay.container().at("env").value());
        overlay.settings().forEach((name, value) -> variables.add(Map.of("name", name, "value", value)));
        overlay.container().asMap().put("env", variables);
        overlay.container().asMap().remove("envFrom");
        return overlay.objects();
    }

    private static Map<String, Object> byName(List<Yaml> objects) {
        var found = new TreeMap<String, Object>();
        for (var object : objects) {
            if (object.at("kind").text().equals("ConfigMap")) {
                object.at("metadata").asMap().remove("labels");
            }
            found.put(RenderedManifests.nameOf(object).replaceFirst(MAP_DIGEST, ""), comparable("", object.value()));
        }
        return found;
    }

    /**
     * Removes intended differences: each tool has its own labels and annotations, and orders lists differently.
     */
    private static Object comparable(String key, Object value) {
        return switch (value) {
            case Map<?, ?> map -> {
                var members = new TreeMap<String, Object>();
                map.forEach((name, member) -> {
                    if (!name.equals("annotations") || isKept(name, member)) {
                        members.put(name.toString(), comparable(name.toString(), member));
                    }
                });
                if (key.equals("labels")) {
                    members.keySet().removeAll(RELEASE_LABELS);
                    members.remove("holdfast/keep");
                }
                yield members;
            }
            case List<?> list -> {
                var items = new ArrayList<Object>();
                list.forEach(item -> items.add(comparable(key, item)));
                if (items.stream().allMatch(item -> item instanceof Map<?, ?> map && map.containsKey("name"))) {
                    items.sort(Comparator.comparing(
                            item -> ((Map<?, ?>) item).get("name").toString()));
                }
                yield items;
            }
            case String text when key.equals("name") -> text.replaceFirst(MAP_DIGEST, "");
            case null -> "";
            default -> value;
        };
    }

    /** Annotations are compared only for an Ingress. */
    private static boolean isKept(Object name, Object member) {
        return name.equals("annotations")
                && member instanceof Map<?, ?> annotations
                && annotations.keySet().stream().anyMatch(key -> key.toString().startsWith("nginx"));
    }
}
