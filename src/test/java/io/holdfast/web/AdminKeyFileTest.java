package io.holdfast.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ExitCodeGenerator;

class AdminKeyFileTest {

    @Test
    void aByteOrderMarkIsIgnoredAndUtf16IsNamed(@TempDir Path directory) throws IOException {
        var file = Files.writeString(directory.resolve("key"), "\ufeffhf_key\r\n");
        var access = new AccessProperties(AccessProperties.Authentication.REQUIRED, null, null, false, null, file, 1);
        assertThat(access.firstKey()).isEqualTo("hf_key");

        Files.writeString(file, "hf_key", StandardCharsets.UTF_16);
        assertThatThrownBy(access::firstKey)
                .isInstanceOf(ExitCodeGenerator.class)
                .hasMessageContaining("UTF-16");
    }

    @Test
    void aSecretInPlaceOfAPathIsNotReported() {
        var secret = Path.of("hf_secret");
        var access =
                new AccessProperties(AccessProperties.Authentication.REQUIRED, null, secret, false, null, secret, 1);

        assertThatThrownBy(access::firstKey)
                .hasMessageStartingWith("holdfast.security.admin-key-file")
                .hasMessageNotContaining("hf_secret")
                .hasNoCause();
        assertThatThrownBy(access::secret).hasMessageStartingWith("holdfast.security.cluster-secret-file");
    }
}
