package io.holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import io.holdfast.fixture.RecordingServer;
import io.holdfast.fixture.Tool;
import io.holdfast.testing.Yaml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what only the chart offers: optional values, standard labels, notes, upgrades and use as a dependency. */
class HelmValuesTest {

    private static final Tool HELM = new Tool("helm");
    private static final Path VALUES = Path.of("src", "test", "resources", "chart");
    private static final String CUSTOM = VALUES.resolve("custom-values.yaml").toString();

    private static final String OPEN = "--set=secure.enabled=false";

    private static RenderedManifests custom;

    @TempDir
    private Path folder;

    @BeforeAll
    static void renderCustomValues() {
        HELM.isNeeded();
        custom = render(HelmChartTest.CHART, "--values", CUSTOM);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            metadata.labels.tier                                   | 1
            metadata.labels.team                                   | payments
            spec.serviceAccountName                                | coordinator
            spec.automountServiceAccountToken                      | false
            spec.securityContext.runAsUser                         | 1000680000
            spec.securityContext.runAsNonRoot                      | true
            spec.topologySpreadConstraints[0].topologyKey          | rack
            spec.topologySpreadConstraints[0].labelSelector        | {matchLabels={app.kubernetes.io/name=locks}}
            spec.initContainers[0].image                           | registry.example/curl
            spec.containers[0].imagePullPolicy                     | Always
            spec.containers[0].envFrom[1].secretRef.name           | more
            spec.containers[0].volumeMounts[5].mountPath           | /etc/extra
            spec.volumes[5].configMap.name                         | extra
            """)
    void valuesReachThePods(String path, String expected) {
        assertThat(pod().at(path).text()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Service        | locks       | spec.type                                        | LoadBalancer
            Service        | locks       | spec.ports[0].nodePort                           | 30443
            Service        | locks       | spec.loadBalancerSourceRanges[0]                 | 192.0.2.0/24
            Service        | locks       | metadata.annotations.internal                    | true
            Service        | locks-peers | spec.ports[1].port                               | 8080
            HTTPRoute      | locks       | spec.rules[0].backendRefs[0]                     | {name=locks, port=443}
            Ingress        | locks       | metadata.annotations.cache                       | off
            ServiceAccount | coordinator | metadata.annotations.role                        | locks
            ServiceMonitor | locks       | spec.endpoints[0].authorization.credentials.name | scraper
            ServiceMonitor | locks       | spec.endpoints[0].relabelings[2]                 | {replacement=holdfast, targetLabel=job}
            NetworkPolicy  | locks       | spec.ingress[1].from[1].namespaceSelector        | {matchLabels={team=billing}}
            CronJob | locks-backup | spec.jobTemplate.spec.template.spec.initContainers[0].env[1].value | https://locks:443
            CronJob | locks-backup | spec.jobTemplate.spec.template.spec.containers[0].envFrom[0].secretRef.name | storage
            CronJob | locks-backup | spec.jobTemplate.spec.template.spec.serviceAccountName | uploader
            CronJob | locks-backup | spec.jobTemplate.spec.podFailurePolicy.rules[0].onExitCodes.containerName | upload
            ClusterRoleBinding | locks-topology-shop | subjects[0] | {kind=ServiceAccount, name=coordinator, namespace=shop}
            """)
    void valuesReachTheOtherObjects(String kind, String name, String path, String expected) {
        assertThat(custom.object(kind, name).at(path).text()).isEqualTo(expected);
    }

    @Test
    void everyObjectIsValidAndHasTheCommonMetadata() throws Exception {
        for (var object : custom.objects()) {
            assertThat(object.at("metadata.name").text()).doesNotContain("holdfast");
            assertThat(object.at("metadata.namespace").value())
                    .isEqualTo(object.at("kind").text().startsWith("Cluster") ? null : "shop");
            assertThat(object.at("metadata.labels").asMap())
                    .containsEntry("app.kubernetes.io/instance", "prod")
                    .containsKeys("team", "app.kubernetes.io/version", "app.kubernetes.io/managed-by", "helm.sh/chart");
            assertThat(object.at("metadata.annotations.contact").text()).isEqualTo("on-call: #payments");
            if (!object.at("apiVersion").text().matches("(monitoring|gateway|cert-manager)\\..*")) {
                Class.forName("io.kubernetes.client.openapi.models.V1"
                                + object.at("kind").text())
                        .getMethod("validateJsonElement", JsonElement.class)
                        .invoke(null, new Gson().toJsonTree(object.value()));
            }
        }
    }

    @Test
    void annotationsAreNotInterpreted() {
        assertThat(pod().at("metadata.annotations.note").text()).isEqualTo("a: b\n{{ c }}");
    }

    @Test
    void nodeAffinityKeepsTheDefaultAntiAffinity() {
        assertThat(pod().at("spec.affinity").asMap()).containsOnlyKeys("nodeAffinity", "podAntiAffinity");
    }

    @Test
    void certificateNamesTheServiceAndEveryPod() {
        assertThat(custom.object("Certificate", "locks").at("spec.dnsNames").items())
                .extracting(Yaml::text)
                .contains("locks", "locks.shop.svc", "locks-0.locks-peers", "locks-3.locks-peers", "locks.example.org");
    }

    /** A variable takes precedence over a file, even if it is empty. */
    @Test
    void podLabelsDoNotHideAZoneOrRegionFromAnotherSource() {
        var fixedRegion = render(HelmChartTest.CHART, OPEN, "--set", "settings.HOLDFAST_NODE_REGION=eu");

        assertThat(fixedRegion.container().at("env").text())
                .contains("topology.kubernetes.io/zone")
                .contains("{name=HOLDFAST_NODE_REGION, value=eu}")
                .doesNotContain("topology.kubernetes.io/region");
        assertThat(pod().at("spec.containers[0].env").text()).doesNotContain("ZONE", "REGION");
        assertThat(customSettings())
                .containsEntry(
                        "SPRING_CONFIG_IMPORT",
                        "file:/etc/holdfast/topology/node.properties,file:/etc/extra/more.yaml");
    }

    @Test
    void extraEnvFromCanOverrideTheSettings() {
        assertThat(customSettings()).containsKey("HOLDFAST_ROUTING");
        assertThat(pod().at("spec.containers[0].env").text()).doesNotContain("HOLDFAST_ROUTING");
    }

    @Test
    void eachVariableIsSetOnceAndSettingsAreNotExpanded() {
        var nodes = render(
                HelmChartTest.CHART,
                OPEN,
                "--set",
                "settings.A=$(B),settings.TZ=CET,extraEnv[0].name=TZ,extraEnv[0].value=UTC",
                "--set",
                "secretSettings.HOLDFAST_ROUTING.name=a,secretSettings.HOLDFAST_ROUTING.key=b,properties.c.d[0]=e");

        assertThat(nodes.container().at("env").items())
                .extracting(variable -> variable.at("name").text())
                .doesNotHaveDuplicates();
        assertThat(Stream.of("A", "TZ", "SPRING_APPLICATION_JSON")
                        .map(name -> nodes.environment(name).at("value").text()))
                .containsExactly("$$(B)", "UTC", "{\"c\":{\"d\":[\"e\"]}}");
        assertThat(nodes.environment("HOLDFAST_ROUTING")
                        .at("valueFrom.secretKeyRef")
                        .text())
                .isEqualTo("{key=b, name=a}");
    }

    @Test
    void jobThatBindsTheBackupClaimIsRenamedWhenItsTemplateChanges() {
        var installed = custom.all("Job").getFirst();
        var upgraded = render(HelmChartTest.CHART, "--values", CUSTOM, "--is-upgrade", "--set", "commonLabels.a=b")
                .all("Job")
                .getFirst();

        assertThat(upgraded.at("metadata.name")).isNotEqualTo(installed.at("metadata.name"));
        assertThat(upgraded.at("spec").asMap()).doesNotContainKey("ttlSecondsAfterFinished");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            backup.upload.destination=offsite:bucket                  | set backup.enabled=true
            backup.enabled=true,backup.upload.secret=storage          | and backup.upload.destination
            backup.enabled=true,backup.upload.destination=bucket/path | must be REMOTE:PATH
            backup.enabled=true,backup.upload.destination=s3://bucket | must be REMOTE:PATH
            """)
    void uploadThatCannotWorkIsRefused(String values, String remedy) {
        assertThatThrownBy(() -> render(HelmChartTest.CHART, OPEN, "--set", values))
                .hasMessageContaining(remedy);
    }

    @Test
    void jobThatBindsTheBackupClaimNeitherSavesNorUploads() {
        var pod = custom.all("Job").getFirst().at("spec.template.spec");

        assertThat(pod.at("initContainers").isThere()).isFalse();
        assertThat(pod.at("containers[0].command").text()).isEqualTo("[true]");
    }

    @Test
    void initContainerWritesTheLabelsOfItsMachine() throws IOException {
        try (var api = new RecordingServer()) {
            api.answers(200, """
                    {"metadata": {"labels": {"topology.kubernetes.io/region":"eu",
                      "topology.kubernetes.io/zone": "eu-1a"},
                      "managedFields": [{"f:topology.kubernetes.io/zone": {}}]}}""");

            assertThat(runInitContainer(api)).isEqualTo("holdfast.node.zone=eu-1a\nholdfast.node.region=eu\n");
            assertThat(api.requests().getFirst().header("Authorization")).isEqualTo("Bearer secret");
            assertThat(runInitContainer(api.answers(200, "{\"metadata\": {}}"))).isEmpty();
            assertThatThrownBy(() -> runInitContainer(api.answers(403, "{}"))).hasMessageContaining("error: 403");
        }
    }

    private String runInitContainer(RecordingServer api) throws IOException {
        var script = pod().at("spec.initContainers[0].command[2]").text().replace("$$", "$");
        var properties = folder.resolve("node.properties");
        Files.writeString(folder.resolve("token"), "secret");
        Files.writeString(folder.resolve("ca.crt"), "");
        new Tool("env")
                .run("NODE_URL=" + api.url(), "CREDENTIALS=" + folder, "PROPERTIES=" + properties, "sh", "-c", script);
        return Files.readString(properties);
    }

    @Test
    void upgradeWithReusedValuesKeepsTheImmutableFields() throws IOException {
        var chart = copyChart(folder);
        Files.copy(
                VALUES.resolve("released-values.yaml"),
                chart.resolve("values.yaml"),
                StandardCopyOption.REPLACE_EXISTING);

        var upgraded = render(
                chart,
                "--is-upgrade",
                "--set",
                "commonLabels.a=b,podLabels.c=d,secure.enabled=true,backup.enabled=true,monitoring.enabled=true,"
                        + "ingress.enabled=true,gateway.enabled=true");

        assertThat(upgraded.nodes().at("spec").asMap())
                .containsAllEntriesOf(Yaml.parse("""
                serviceName: holdfast-peers
                podManagementPolicy: Parallel
                selector: {matchLabels: {app.kubernetes.io/name: holdfast}}
                volumeClaimTemplates:
                  - metadata: {name: data}
                    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 5Gi}}}
                """).getFirst().asMap());
        assertThat(upgraded.all("Service"))
                .as("services still select the pods that have not been replaced")
                .extracting(service -> service.at("spec.selector").value())
                .containsOnly(Map.of("app.kubernetes.io/name", "holdfast"));
        assertThat(upgraded.all("NetworkPolicy")).hasSize(4);
    }

    @Test
    void copyOfTheChartWorksAsADependency() throws IOException {
        copyChart(Files.createDirectory(folder.resolve("charts")));
        Files.writeString(folder.resolve("Chart.yaml"), """
                apiVersion: v2
                name: shop
                version: 1.0.0
                dependencies: [{name: holdfast, version: "*", condition: holdfast.enabled}]
                """);

        var enabled = render(
                folder,
                "--set",
                "holdfast.enabled=true,holdfast.secure.enabled=true,holdfast.networkPolicy.enabled=false");

        assertThat(enabled.container().at("image").text())
                .isEqualTo("holdfast:"
                        + enabled.nodes()
                                .at("metadata.labels")
                                .key("app.kubernetes.io/version")
                                .text());
        assertThat(enabled.all("NetworkPolicy")).isEmpty();
        assertThat(render(folder, "--set", "holdfast.enabled=false").objects()).isEmpty();
    }

    /** "helm template" omits the notes, so a copy of the chart renders them as an object. */
    @Test
    void notesShowTheAddressAndTheNextSteps() throws IOException {
        var chart = copyChart(folder);
        Files.writeString(chart.resolve("templates/notes.yaml"), """
                kind: Notes
                text: {{ include "holdfast/templates/NOTES.txt" . | toJson }}
                """);

        assertThat(render(chart, OPEN, "--kube-version", "1.34.0")
                        .all("Notes")
                        .getFirst()
                        .at("text")
                        .text())
                .contains("http://holdfast.shop.svc:8080", "topology.fromApi");
        assertThat(render(chart, "--values", CUSTOM)
                        .all("Notes")
                        .getFirst()
                        .at("text")
                        .text())
                .contains("https://locks.shop.svc:443", "keys create prometheus metrics");
    }

    private static Path copyChart(Path parent) throws IOException {
        var copy = parent.resolve("holdfast");
        try (var files = Files.walk(HelmChartTest.CHART)) {
            for (var file : files.toList()) {
                Files.copy(file, copy.resolve(HelmChartTest.CHART.relativize(file)), LinkOption.NOFOLLOW_LINKS);
            }
        }
        return copy;
    }

    private static Yaml pod() {
        return custom.object("StatefulSet", "locks").at("spec.template");
    }

    private static RenderedManifests render(Path chart, String... options) {
        var arguments = Stream.concat(
                Stream.of("template", "prod", chart.toString(), "--namespace", "shop"), Stream.of(options));
        return new RenderedManifests("chart", Yaml.parse(HELM.run(arguments.toArray(String[]::new))));
    }

    private static Map<String, Object> customSettings() {
        var name = pod().at("spec.containers[0].envFrom[0].configMapRef.name").text();
        return custom.object("ConfigMap", name).at("data").asMap();
    }
}
