package io.holdfast.cli.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.CommandTest;
import io.holdfast.cli.RecordingServer.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyCommandsTest extends CommandTest {

    @Test
    void listHasALineForEachKey() {
        node.answers(200, """
                {"keys":[{"key":"k1","principal":"a \\"b\\"","role":"reader","rules":["writer@lock:a.","reader@*:b."]},
                 {"key":"k2","principal":"c","role":"admin","rules":[]}],"cursor":null}""");

        assertThat(run("keys list").output())
                .isEqualTo("k1  a \"b\"  reader  writer@lock:a.,reader@*:b.\nk2  c  admin  \n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"keys list", "keys list -o json", "keys list -o table"})
    void keysAreListedFromAllPages(String command) {
        node.answers(200, "{\"keys\":[{\"key\":\"k1\"}],\"cursor\":\"c\"}")
                .answers(200, "{\"keys\":[{\"key\":\"k2\"}]}");

        assertThat(run(command).output()).contains("k1", "k2");
    }

    @Test
    void createPrintsOnlyTheToken() {
        node.answers(201, "{\"key\":\"k1\",\"token\":\"hf_k1_secret\"}");

        assertThat(run("keys create --ttl 90d -- -p reader --rule")).isEqualTo(new Outcome(0, "hf_k1_secret\n"));
        assertThat(node.requests())
                .extracting(Request::body)
                .containsExactly("{\"principal\":\"-p\",\"role\":\"reader\",\"rules\":[\"--rule\"],\"ttl\":\"90d\"}");
    }

    @Test
    void keyWhoseTokenWasLostIsReported() {
        node.answers(201, "{\"key\":\"k1\"}");

        var created = run("keys create a reader");

        assertThat(created.exitCode()).isOne();
        assertThat(created.output()).contains("the key k1 was created", "revoke it");
    }

    @Test
    void revocationIsConfirmed() {
        assertThat(run("-o table keys revoke k1")).isEqualTo(new Outcome(0, "The key k1 was revoked.\n"));
        run("keys revoke 'a/b ?'");

        assertThat(node.requests())
                .extracting(Request::line)
                .containsExactly("DELETE /api/v1/keys/k1", "DELETE /api/v1/keys/a%2Fb%20%3F");
    }

    @Test
    void mintPrintsANewKeyWithoutARequest() {
        var first = run("keys mint").output();

        assertThat(first).matches("hf_[0-9a-f]{16}_[A-Za-z0-9_-]{43}\n");
        assertThat(run("keys mint").output()).isNotEqualTo(first);
        assertThat(node.requests()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"keys create a", "keys create a reader ''", "keys create a reader --ttl ''", "keys revoke .."})
    void invalidArgumentsSendNoRequest(String command) {
        assertThat(run(command).exitCode()).isEqualTo(2);
        assertThat(node.requests()).isEmpty();
    }
}
