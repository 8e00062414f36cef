package io.holdfast.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.config.GroupProperties;
import io.holdfast.raft.config.NodeProperties;
import io.holdfast.web.AccessProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Binds settings in a web application, which would otherwise resolve relative paths against its document root. */
class FilePathEditorTest {

    @EnableConfigurationProperties({AccessProperties.class, NodeProperties.class, GroupProperties.class})
    static class Settings {

        @Bean
        TomcatServletWebServerFactory webServer() {
            return new TomcatServletWebServerFactory(-1);
        }
    }

    @Test
    void relativePathsStartAtTheWorkingDirectory(@TempDir Path directory) throws IOException {
        var secret = Files.writeString(directory.resolve("secret"), "content");
        var relative = Path.of("..").resolve(Path.of("..").toRealPath().relativize(secret));

        try (var context = start(
                "holdfast.security.cluster-secret-file=" + relative,
                "holdfast.security.authentication=required",
                "holdfast.security.admin-key-file=" + relative,
                "holdfast.node.data-dir=../data",
                "holdfast.restore=io/holdfast")) {
            assertThat(context.getBean(AccessProperties.class).secret()).isEqualTo("content");
            assertThat(context.getBean(AccessProperties.class).firstKey()).isEqualTo("content");
            assertThat(context.getBean(NodeProperties.class).dataDir()).isEqualTo(Path.of("../data"));
            assertThat(context.getBean(GroupProperties.class).restore())
                    .as("a name that is also on the class path")
                    .isEqualTo(Path.of("io/holdfast"));
        }
    }

    @Test
    void fileUrlsAndEmptyValuesAreAccepted(@TempDir Path directory) throws IOException {
        var secret = Files.writeString(directory.resolve("secret"), "content");

        try (var context = start("holdfast.security.cluster-secret-file=file:" + secret, "holdfast.restore=")) {
            assertThat(context.getBean(AccessProperties.class).secret()).isEqualTo("content");
            assertThat(context.getBean(GroupProperties.class).restore()).isNull();
        }
    }

    private static ConfigurableApplicationContext start(String... properties) {
        return new SpringApplicationBuilder(Settings.class)
                .properties(properties)
                .run();
    }
}
