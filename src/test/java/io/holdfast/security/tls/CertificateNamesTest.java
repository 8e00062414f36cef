package io.holdfast.security.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Authority;
import io.holdfast.testing.Slow;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

class CertificateNamesTest {

    @ParameterizedTest
    @CsvSource({
        "N1.example, true",
        "n1.example., true",
        "n1-example, false",
        "n3.pods.example, true",
        "a.n3.pods.example, false",
        "pods.example, false",
        "127.0.0.2, true",
        "127.0.0.3, false"
    })
    void hostsAreMatchedAsInAHandshake(String host, boolean expected) {
        var names = new CertificateNames(List.of("n1.example", "*.pods.example", "127.0.0.3"), List.of("127.0.0.2"));

        assertThat(names.includes(host)).isEqualTo(expected);
    }

    @Test
    @Slow
    @ExtendWith(OutputCaptureExtension.class)
    void aMissingHostIsLoggedAtStartupAndAfterARenewal(@TempDir Path directory, CapturedOutput output) {
        var authority = Authority.of(directory, "n1,n1.example,::1", "n2");
        var certificates = NodeCertificates.of(authority.bundle("n1"));
        certificates.expectHost("::1");
        certificates.expectHost("n1.example");
        assertThat(output).doesNotContain("does not name");

        certificates.renew(authority.bundle("n2"));
        NodeCertificates.of(authority.bundle("n1")).expectHost("n4.example");

        assertThat(output)
                .contains("does not name n1.example", "[localhost, n2, 127.0.0.1]", "does not name n4.example");
    }
}
