package io.holdfast.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.fixture.Lane;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.Firewall;
import io.holdfast.harness.Links;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RelayFirewall;
import io.holdfast.harness.SharedProcessCluster;
import org.junit.jupiter.api.Tag;

/** Blocks the connections between three nodes with relays. */
@Tag(Lane.FAULTS)
class BlockedLinksIT extends BlockedLinksContract {

    @Override
    ProcessCluster createCluster(ClusterPlan plan) {
        assumeTrue(Links.supported(), "single links cannot be controlled on this platform");
        SharedProcessCluster.close();
        return ProcessCluster.withRelays(plan);
    }

    @Override
    Firewall createFirewall(ProcessCluster cluster) {
        return new RelayFirewall(cluster);
    }
}
