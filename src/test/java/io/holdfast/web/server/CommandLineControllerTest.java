package io.holdfast.web.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.web.server.LocalServerPort;

/** A node serves the command-line client of its own version. */
@EdgeTest
class CommandLineControllerTest {

    private final Http http;

    CommandLineControllerTest(@LocalServerPort int port) {
        http = new Http(port);
    }

    @Test
    void scriptIsServedUnchanged() throws IOException {
        var answer = http.get("/cli/holdfast");

        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.header("Content-Type")).isEqualTo("text/plain;charset=UTF-8");
        assertThat(answer.text()).isEqualTo(Files.readString(Path.of("cli", "holdfast")));
    }

    @Test
    void scriptIsResentOnlyIfChanged() {
        var tag = http.get("/cli/holdfast").header("ETag");

        assertThat(http.get("/cli/holdfast", "If-None-Match", tag).status()).isEqualTo(304);
        assertThat(http.get("/cli/holdfast", "If-None-Match", "\"another\"").status())
                .isEqualTo(200);
    }
}
