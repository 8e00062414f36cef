package io.holdfast.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.fixture.Lane;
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
