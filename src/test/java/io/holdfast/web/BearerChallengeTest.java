package io.holdfast.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Access;
import io.holdfast.core.AccessRole;
import io.holdfast.core.AccessRule;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpHeaders;

class BearerChallengeTest {

    /** RFC 6750, 3 allows only these characters, and a line break would end the header. */
    @Test
    void descriptionContainsOnlyAllowedCharacters() {
        assertThat(BearerChallenge.invalidToken("say \"ü\\\r\nX: y\""))
                .isEqualTo("Bearer realm=\"holdfast\", error=\"invalid_token\", error_description=\"say '?'??X: y'\"");
    }

    @Test
    void challengeNamesTheMissingRole() {
        var reader = new Caller("bob", "k1", new Access(AccessRole.READER, List.of()), "");
        var elsewhere = new Caller(
                "bob", "k1", new Access(AccessRole.ADMIN, List.of(AccessRule.parse("lock:a.", AccessRole.ADMIN))), "");

        assertThat(challenge(() -> reader.require(AccessRole.WRITER, "lock", "b")))
                .endsWith(", scope=\"writer\"");
        assertThat(challenge(() -> reader.require(AccessRole.ADMIN))).endsWith(", scope=\"admin\"");
        assertThat(challenge(() -> elsewhere.require(AccessRole.WRITER, "lock", "b")))
                .contains("error=\"insufficient_scope\"")
                .doesNotContain("scope=\"writer\"");
        assertThat(challenge(() -> reader.requireOwn("alice", "the session"))).contains("error=\"insufficient_scope\"");
    }

    private static String challenge(Runnable refused) {
        try {
            refused.run();
        } catch (ProblemException e) {
            return e.problem().headers().getFirst(HttpHeaders.WWW_AUTHENTICATE);
        }
        throw new AssertionError("it was not refused");
    }
}
