package io.holdfast.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PeerAddressTest {

    @ParameterizedTest
    @CsvSource({"10.0.0.1:7080, 10.0.0.1, 7080", "holdfast_n1_1:1, holdfast_n1_1, 1", "[::1]:65535, ::1, 65535"})
    void hostAndPortAreParsed(String address, String host, int port) {
        assertThat(PeerAddress.parse(address)).isEqualTo(new PeerAddress(host, port));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "n1", "n1:", ":7080", "n1:0", "n1:65536", "n1:http"})
    void anAddressRequiresHostAndPort(String address) {
        assertThatIllegalArgumentException().isThrownBy(() -> PeerAddress.parse(address));
    }
}
