package io.holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests which cluster {@code docker/cli} selects. A stub prints the settings that the program would get. */
@EnabledOnOs(OS.LINUX)
class ContainerCommandLineTest {

    private static final String SECURE = """
            echo secret >key
            export HOLDFAST_SECURITY_ADMIN_KEY_FILE=key HOLDFAST_NODE_HOST=holdfast-0.peers SERVER_SSL_BUNDLE=node
            export SPRING_SSL_BUNDLE_PEM_NODE_TRUSTSTORE_CERTIFICATE=file:/tls/ca.crt
            """;

    private ScratchRepository image;

    @BeforeEach
    void install(@TempDir Path home) throws Exception {
        image = new ScratchRepository(home, "docker/cli");
        image.output("""
                mv docker bin
                echo 'echo "url=${HOLDFAST_URL-} key=${HOLDFAST_KEY-} ca=${HOLDFAST_CA-}"' >bin/holdfast
                chmod +x bin/holdfast
                mkdir ~/bin
                ln -s "$PWD/bin/cli" ~/bin/holdfast
                """);
    }

    @Test
    void ownNodeIsCalledAtItsPortOrItsUrlInTheNetwork() throws Exception {
        assertThat(image.output("""
                holdfast status
                SERVER_PORT=81 SERVER_SERVLET_CONTEXT_PATH=/hf holdfast status
                HOLDFAST_NODE_ID=b HOLDFAST_CLUSTER_MEMBERS='a/a:1/http://x|http://a:2, b/b:1/http://y|http://b:2' holdfast
                """).lines())
                .containsExactly(
                        "url=http://127.0.0.1:8080 key= ca=",
                        "url=http://127.0.0.1:81/hf key= ca=",
                        "url=http://b:2 key= ca=");
    }

    @Test
    void secureNodeIsCalledWithItsAdminKeyUnlessAnotherIsGiven() throws Exception {
        assertThat(image.output(SECURE + "holdfast lock a -- curl --url b; HOLDFAST_KEY=own holdfast status")
                        .lines())
                .containsExactly(
                        "url=https://holdfast-0.peers:8080 key=secret ca=/tls/ca.crt",
                        "url=https://holdfast-0.peers:8080 key=own ca=/tls/ca.crt");
    }

    @Test
    void anotherClusterNeverGetsTheAdminKey() throws Exception {
        assertThat(image.output(SECURE + """
                holdfast --url http://other status
                holdfast status --context=other
                HOLDFAST_URL=http://other holdfast status
                mkdir -p ~/.config/holdfast
                echo other >~/.config/holdfast/in-use
                holdfast status
                """).lines()).hasSize(4).allMatch(line -> line.endsWith(" key= ca="));
    }
}
