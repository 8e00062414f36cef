package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

@SecuredTest
class DefinitionsAccessTest {

    private static final String PLAN = "/api/v1/definitions/plan";

    private final Tenant admin;

    DefinitionsAccessTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        admin = Tenant.admin(new Http(port));
    }

    @Test
    void planRequiresReadAccessToEveryDefinition() {
        var tenant = admin.with("reader", "queue:planned.");

        assertThat(tenant.post(PLAN, "{\"queues\":{\"planned.a\":{}}}").status())
                .isEqualTo(200);
        assertThat(tenant.post(PLAN, "{\"queues\":{\"planned.a\":{},\"other\":{}}}")
                        .status())
                .isEqualTo(403);
        assertThat(tenant.post(PLAN, "{\"caches\":{\"planned.a\":{}}}").status())
                .isEqualTo(403);
    }

    @Test
    void exportRequiresARuleForAllKindsThatCoversThePrefix() {
        var export = "/api/v1/definitions?prefix=planned.";

        assertThat(admin.with("reader", "*:planned.").get(export).status()).isEqualTo(200);
        assertThat(admin.with("reader", "*:planned.a").get(export).status()).isEqualTo(403);
        assertThat(admin.with("reader", "queue:planned.").get(export).status()).isEqualTo(403);
    }

    @Test
    void planOfAWriterRequiresThePermissionToSubscribe() {
        var file = "{\"queues\":{\"planned.a\":{\"topic\":\"secret\"}}}";

        assertThat(admin.with("writer", "queue:planned.").post(PLAN, file).status())
                .isEqualTo(403);
        assertThat(admin.with("reader", "queue:planned.").post(PLAN, file).status())
                .isEqualTo(200);
    }
}
