package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the nodes and the key are selected. */
@DisabledOnOs(OS.WINDOWS)
class ContextTest extends CommandTest {

    @Test
    void contextStoresTheClusterAndItsApiKey() throws IOException {
        environment.put("HOLDFAST_URL", "");
        Files.writeString(home.resolve("key"), "hf_one\n");
        try (var other = new RecordingServer()) {
            assertThat(run("context add prod --url " + node.url() + " --key-file key")
                            .output())
                    .isEqualTo("Commands now go to prod.\n");
            run("context add test --url " + other.url());
            assertThat(run("context list"))
                    .isEqualTo(new Outcome(0, "* prod  " + node.url() + "\n  test  " + other.url() + "\n"));

            run("queue stats a");
            run("--context test queue stats b");
            run("--url " + other.url() + " queue stats c");
            run("context use test");
            run("queue stats d");
            run("context remove test");

            assertThat(node.requests()).singleElement().satisfies(request -> {
                assertThat(request.target()).contains("/queues/a/");
                assertThat(request.header("Authorization")).isEqualTo("Bearer hf_one");
            });
            assertThat(other.requests())
                    .hasSize(3)
                    .allSatisfy(request ->
                            assertThat(request.header("Authorization")).isEmpty());
        }
        assertThat(run("context list").output()).isEqualTo("  prod  " + node.url() + "\n");
    }

    @Test
    void contextFileMustBeReadableOnlyByItsOwner() throws IOException {
        run("context add prod --url " + node.url());
        var file = home.resolve("settings/holdfast/prod.context");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));

        assertThat(run("--context prod status").output()).contains("readable by other users", "chmod 600");
        assertThat(node.requests()).isEmpty();
    }

    @Test
    void keyFileIsTrimmedAndUtf16IsNamed() throws IOException {
        Files.writeString(home.resolve("key"), "\ufeff\r\n hf_key \r\n");
        run("--key-file key locks");
        assertThat(node.requests().getFirst().header("Authorization")).isEqualTo("Bearer hf_key");

        Files.writeString(home.resolve("key"), "\ufeffhf_key", StandardCharsets.UTF_16LE);
        assertThat(run("--key-file key locks").output()).contains("UTF-16");
    }

    @Test
    void keyComesFromAFileOrTheEnvironment() throws IOException {
        Files.writeString(home.resolve("key"), "hf_secret\r\n");
        environment.put("HOLDFAST_KEY", "hf_\"secret\\");

        run("--key-file key locks");
        run("locks");

        assertThat(node.requests())
                .extracting(request -> request.header("Authorization"))
                .containsExactly("Bearer hf_secret", "Bearer hf_\"secret\\");
    }

    @Test
    void restOfStandardInputRemainsAfterTheKey() {
        setInput("hf_secret\nthe body");

        run("--key-file - queue send jobs");

        assertThat(node.requests()).singleElement().satisfies(request -> {
            assertThat(request.header("Authorization")).isEqualTo("Bearer hf_secret");
            assertThat(request.body()).isEqualTo("the body");
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            context add a --url ftp://a                  | must list the nodes
            context add a --url http://a --key-file empty | no key
            context use b                                | no context
            """)
    void refusedCommandChangesNoContext(String command, String reason) throws IOException {
        Files.createFile(home.resolve("empty"));
        run("context add a --url " + node.url());

        var refused = run(command);

        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.output()).contains(reason);
        assertThat(run("context list").output()).isEqualTo("* a  " + node.url() + "\n");
    }
}
