package io.holdfast.security.apikey.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.FeatureBound;
import io.holdfast.runtime.BuildCommit;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.info.BuildProperties;
import org.springframework.boot.test.web.server.LocalServerPort;

/** Tests {@code GET /me} with authentication disabled. */
@EdgeTest
class CallerControllerTest {

    private static final String ME = "/api/v1/me";

    private final InMemoryCoordinationGroup consensus;
    private final BuildProperties build;
    private final Http http;

    CallerControllerTest(
            @Autowired InMemoryCoordinationGroup consensus,
            @Autowired BuildProperties build,
            @LocalServerPort int port) {
        this.consensus = consensus;
        this.build = build;
        this.http = new Http(port);
        consensus.lead();
    }

    @Test
    void callerHasFullAccessWithAuthenticationOff() {
        var me = http.get(ME);

        assertThat(me.status()).as(me.text()).isEqualTo(200);
        assertThat(me.json().path("principal").isNull()).isTrue();
        assertThat(me.string("role")).isEqualTo("admin");
        assertThat(me.json().path("rules").isArray()).isTrue();
        assertThat(me.json().path("rules").size()).isZero();
        assertThat(me.json().path("authenticationRequired").asBoolean(true)).isFalse();
        assertThat(me.string("version")).isEqualTo(build.getVersion());
        assertThat(me.json().path("commit").stringValueOpt()).isEqualTo(BuildCommit.current());
        assertThat(me.json().path("featureLevel").asInt()).isEqualTo(FeatureBound.CURRENT);
    }

    @Test
    void callerEndpointWorksWithoutALeader() {
        consensus.follow(null);

        assertThat(http.get(ME).status()).isEqualTo(200);
    }

    @Test
    void callerEndpointRejectsParameters() {
        var refused = http.get(ME + "?role=admin");

        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.detail()).contains("\"role\"", "takes none");
    }
}
