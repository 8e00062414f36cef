package io.holdfast.client;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/** A client that is connected to one fake node. Its limits are long, so a call that ignores its deadline times out. */
@Timeout(40)
abstract class FakeNodeFixture {

    FakeNode node;
    Holdfast holdfast;
    HoldfastLock lock;

    @BeforeEach
    void start() throws IOException {
        node = new FakeNode();
        connect(node.client());
    }

    void connect(HoldfastBuilder builder) {
        if (holdfast != null) {
            holdfast.close();
        }
        holdfast = builder.build();
        lock = holdfast.locks().lock("demo");
    }

    @AfterEach
    void stop() {
        node.thaw();
        holdfast.close(Duration.ZERO);
        node.close();
    }
}
