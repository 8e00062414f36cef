package io.holdfast.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.Firewall;
import io.holdfast.harness.PacketFirewall;
import io.holdfast.harness.ProcessCluster;
import java.io.IOException;

/**
 * Blocks the connections between three node processes with packet filters. Not part of the build: run it as root with
 * {@code ./holdfast prove firewall}.
 */
class PacketFilterTrial extends BlockedLinksContract {

    @Override
    ProcessCluster createCluster(ClusterPlan plan) throws IOException {
        assumeTrue(
                PacketFirewall.isIsolated(),
                "needs a network namespace of its own: run ./holdfast prove firewall as root");
        return ProcessCluster.withoutRelays(plan.asProcesses());
    }

    @Override
    Firewall createFirewall(ProcessCluster cluster) throws IOException {
        return new PacketFirewall(cluster);
    }
}
