package io.holdfast.actuator;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.core.FeatureBound;
import io.holdfast.runtime.BuildCommit;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Properties;
import org.springframework.boot.actuate.info.Info;
import org.springframework.boot.actuate.info.InfoContributor;
import org.springframework.stereotype.Component;

/** Adds the node's name, the cluster's id, the commit, the feature level and the Ratis version to {@code /actuator/info}. */
@Component
class NodeInfoContributor implements InfoContributor {

    private static final String RATIS = "/ratis-version.properties";

    private final CoordinationGroup coordinationGroup;
    private final String ratisVersion;

    NodeInfoContributor(CoordinationGroup coordinationGroup) {
        this.coordinationGroup = coordinationGroup;
        this.ratisVersion = ratisVersion();
    }

    /** Read from the library's own resource, so that this package does not depend on the library. */
    private static String ratisVersion() {
        try (var resource = NodeInfoContributor.class.getResourceAsStream(RATIS)) {
            var properties = new Properties();
            if (resource != null) {
                properties.load(resource);
            }
            return properties.getProperty("version", "unknown");
        } catch (IOException _) {
            return "unknown";
        }
    }

    @Override
    public void contribute(Info.Builder builder) {
        var view = coordinationGroup.view();
        var node = new LinkedHashMap<String, Object>();
        node.put("node", view.node());
        node.put("cluster", view.clusterId());
        BuildCommit.current().ifPresent(commit -> node.put("commit", commit));
        node.put("featureLevel", FeatureBound.CURRENT);
        node.put("ratis", ratisVersion);
        builder.withDetail("holdfast", node);
    }
}
