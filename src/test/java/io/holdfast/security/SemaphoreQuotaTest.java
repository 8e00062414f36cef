package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.web.server.LocalServerPort;

@SecuredTest
class SemaphoreQuotaTest {

    private static final String SEMAPHORES = "/api/v1/semaphores/quota.";
    private static final String SIZE = "{\"permits\":1}";

    private final Tenant admin;

    SemaphoreQuotaTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        admin = Tenant.admin(new Http(port));
    }

    @Test
    void principalAtItsQuotaCanResizeAndDeleteItsSemaphoresAndStopsNoOther(
            @Value("${holdfast.security.semaphores-max}") int quota) {
        var greedy = admin.with("writer", "*:quota.");
        for (int i = 0; i < quota; i++) {
            assertThat(greedy.put(SEMAPHORES + i, SIZE).status()).isEqualTo(201);
        }

        assertThat(greedy.put(SEMAPHORES + "more", SIZE).code()).isEqualTo("semaphore-limit");
        assertThat(admin.with("writer").put(SEMAPHORES + "other", SIZE).status())
                .isEqualTo(201);
        assertThat(greedy.put(SEMAPHORES + 0, "{\"permits\":2}").status()).isEqualTo(200);
        assertThat(greedy.delete(SEMAPHORES + 0).status()).isEqualTo(200);
        assertThat(greedy.put(SEMAPHORES + "more", SIZE).status()).isEqualTo(201);
    }

    @Test
    void resizingAnotherPrincipalsSemaphoreGivesNoRightToDeleteIt() {
        var other = admin.with("writer");
        admin.with("writer").put(SEMAPHORES + "foreign", SIZE);

        assertThat(other.put(SEMAPHORES + "foreign", "{\"permits\":2}").status())
                .isEqualTo(200);
        assertThat(other.delete(SEMAPHORES + "foreign").code()).isEqualTo("forbidden");
        assertThat(admin.with("operator").delete(SEMAPHORES + "foreign").status())
                .isEqualTo(200);
    }
}
