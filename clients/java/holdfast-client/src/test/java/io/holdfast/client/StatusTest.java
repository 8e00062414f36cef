package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

/** Tests how long a status request waits. The fixture's request limit is longer than the timeout of a test. */
class StatusTest extends FakeNodeFixture {

    @Test
    void firstStatusWaitsForASlowNode() {
        node.on("/cluster", call -> {
            Waits.sleep(1_500);
            return null;
        });
        assertEquals(new ClusterStatus("n2", "n1"), holdfast.status());
    }

    @Test
    void firstStatusFailsEarlyIfConnectionsAreRefused() {
        node.close();
        assertThrows(ClusterUnavailableException.class, holdfast::status);
    }

    @Test
    void laterStatusFailsEarlyIfTheNodeIsFrozen() {
        holdfast.status();
        node.freeze();
        assertThrows(ClusterUnavailableException.class, holdfast::status);
    }
}
