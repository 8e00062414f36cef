package io.holdfast.cli.cache;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.CommandTest;
import io.holdfast.cli.RecordingServer.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the commands for caches and their entries. */
class CacheCommandsTest extends CommandTest {

    @Test
    void listRequestsTheCountsThatTheNodeLacks() {
        node.answers(200, """
                        {"caches":[{"cache":"d","maxBytes":1048576,"stats":{"unavailableGroups":["data-1"]}},
                                   {"cache":"e","maxBytes":1024,"stats":{"entries":1,"unavailableGroups":["data-1"]}}]}""")
                .answers(200, "{\"cache\":\"d\",\"entries\":2,\"bytes\":1536,\"maxBytes\":1048576}")
                .answers(200, "{\"unavailableGroups\":[\"data-1\"]}");

        assertThat(run("cache list -o table").output().replaceAll(" +", " "))
                .endsWith("d 2 1.5 KiB 1 MiB\ne at least 1 0 B 1 KiB\n");
    }

    @Test
    void missingEntryHasItsOwnExitCodeButAMissingCacheFails() {
        node.answers(404, "{\"code\":\"entry-unknown\"}").answers(404, "{\"code\":\"cache-unknown\"}");

        assertThat(run("cache get c k")).isEqualTo(new Outcome(75, ""));
        assertThat(run("cache get c k").exitCode()).isOne();
    }

    @Test
    void eachOptionNamesOneTag() {
        run("cache put users x --tag 'a b' --tag c --tag ü x");

        // The stub decodes headers as Latin-1.
        assertThat(node.requests())
                .singleElement()
                .extracting(request -> new String(request.header("Cache-tag").getBytes(ISO_8859_1), UTF_8))
                .isEqualTo("\"a b\" c ü");
    }

    /** The node parses the duration, so the command accepts every format that the API does. */
    @ParameterizedTest
    @CsvSource({"0s, 0s", "500ms, 500ms", "1.5h, 1.5h", "1m 30s, 1m%2030s", "PT30S, PT30S"})
    void putAcceptsEveryTtlFormatOfTheApi(String ttl, String sent) {
        run("cache", "put", "users", "x", "--ttl", ttl, "x");

        assertThat(node.requests())
                .singleElement()
                .extracting(Request::line)
                .isEqualTo("PUT /api/v1/caches/users/entries/x?ttl=" + sent);
    }

    @ParameterizedTest
    @CsvSource({"'', needs a value", "soon, must be a duration such as 500ms", "-5s, must be a duration such as 500ms"})
    void invalidDurationIsRejectedWithoutARequest(String ttl, String reason) {
        var refused = run("cache", "put", "users", "x", "--ttl", ttl, "x");

        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.output()).contains("--ttl " + reason);
        assertThat(node.requests()).isEmpty();
    }

    @Test
    void valueComesFromStandardInputOnlyWithoutAnArgument() {
        setInput("input");

        run("cache put c k ''");
        run("cache put c k");

        assertThat(node.requests()).extracting(Request::body).containsExactly("", "input");
    }

    @Test
    void deletionOfAPrefixContinuesWhileThereAreMoreKeys() {
        node.answers(200, "{\"deleted\":5,\"more\":true}").answers(200, "{\"deleted\":1,\"more\":false}");

        assertThat(run("cache delete c --prefix a --yes")).isEqualTo(new Outcome(0, "Deleted 6 key(s) of c.\n"));
    }

    @Test
    void watchPrintsOneDocumentForEachChange() {
        node.answers(200, "{\"state\":\"1\"}")
                .answers(200, "{\"state\":\"1\"}")
                .answers(200, "{\"state\":\"2\"}")
                .answers(403, "{}");

        assertThat(run("cache watch c -o json").output()).startsWith("{\"state\":\"1\"}\n{\"state\":\"2\"}\n{}");
        assertThat(node.requests().getLast().target()).endsWith("/view?prefix=&after=2&wait=10s");
    }
}
