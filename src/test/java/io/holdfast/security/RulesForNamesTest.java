package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

/** An access rule matches a name regardless of how the name is encoded in the path. */
@SecuredTest
class RulesForNamesTest {

    private static final String LOCKS = "/api/v1/locks";

    private final Http http;

    RulesForNamesTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        http = new Http(port);
    }

    @ParameterizedTest
    @CsvSource({
        // prefixes that contain the delimiters of the rule syntax
        "lock:a@b:, a%40b%3Ac, 200",
        "lock:a@b:, a%40c, 403",
        "writer@lock:x:admin@lock:, x%3Aadmin%40lock%3A1, 200",
        "lock:team a/, team%20a%2F1, 200",
        "lock:team a/, team%20a, 403",
        "lock:*, %2A1, 200",
        "lock:*, a, 403",
        // a path is decoded once
        "lock:a/, a%2F1, 200",
        "lock:a/, a%252F1, 403",
        "lock:a%2F, a%2F1, 403",
        "lock:a/, a%2F..%2Fb, 400",
        // the same letter, decomposed and precomposed
        "lock:M\u00fc, Mu%CC%88ller, 200",
        "lock:Mu\u0308, M%C3%BCller, 200",
        "lock:Mu, Mu%CC%88ller, 403"
    })
    void aRuleAppliesToAllSpellingsOfAName(String rule, String path, int status) {
        var tenant = Tenant.admin(http).with("writer", rule);

        var one = tenant.get(LOCKS + "/" + path);
        var listed = tenant.get(LOCKS + "?prefix=" + path);

        assertThat(one.status()).as(one.text()).isEqualTo(status);
        if (status != 400) {
            assertThat(listed.status()).as(listed.text()).isEqualTo(status);
        }
    }

    @Test
    void namesInABodyAreCheckedToo() {
        var tenant = Tenant.admin(http).with("writer", "lock:Mu");

        var asked = tenant.post(
                LOCKS + "/acquire-all", "{\"owner\":\"a\",\"locks\":[{\"name\":\"Mua\"},{\"name\":\"Mu\u0308ller\"}]}");

        assertThat(asked.status()).as(asked.text()).isEqualTo(403);
    }
}
