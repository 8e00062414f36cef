package io.holdfast.raft.transport;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class CertificateBackoffTest {

    private final CertificateBackoff backoff = new CertificateBackoff();

    @Test
    void rejectionIsRepeatedForOneSecond() {
        var rejection = new SSLException("(certificate_expired) Received fatal alert: certificate_expired");
        backoff.record(rejection, 0);

        assertThatThrownBy(() -> backoff.check(999_000_000)).isSameAs(rejection);
        assertThatNoException().isThrownBy(() -> backoff.check(1_000_000_000));
    }

    @Test
    void nodeThatStoppedDuringAHandshakeIsRetriedAtOnce() {
        backoff.record(new SSLException("Remote host terminated the handshake"), 0);

        assertThatNoException().isThrownBy(() -> backoff.check(0));
    }
}
