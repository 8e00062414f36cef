package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.catalog.CacheCatalogCommand;
import io.holdfast.core.Command;
import io.holdfast.core.Quota;
import io.holdfast.core.Request;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

@SecuredTest
class CacheQuotaTest {

    private static final int QUOTA = 500;
    private static final String CACHES = "/api/v1/caches/quota.";

    private final Tenant admin;

    CacheQuotaTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        admin = Tenant.admin(new Http(port));
    }

    @Test
    void principalAtItsQuotaCanChangeAndDeleteItsCachesAndStopsNoOther(@Autowired InMemoryCoordinationGroup catalog) {
        var greedy = admin.with("writer", "*:quota.");
        var names = IntStream.range(1, QUOTA)
                .mapToObj(i -> new CacheName("quota." + i))
                .toList();
        var quota = new Quota(greedy.principal(), QUOTA);
        names.forEach(name -> catalog.submit(new Request(
                null,
                0,
                null,
                new CacheCatalogCommand.Define(name, CacheSettings.DEFAULT, Command.ANY_VERSION, quota))));
        try {
            var plan = "/api/v1/definitions/plan";
            assertThat(greedy.post(plan, "{\"caches\":{\"quota.last\":{}}}").status())
                    .isEqualTo(200);
            assertThat(greedy.post(plan, "{\"caches\":{\"quota.last\":{},\"quota.more\":{}}}")
                            .detail())
                    .contains("quota.more", "caches-max");
            assertThat(greedy.put(CACHES + "last", "{}").status()).isEqualTo(201);
            assertThat(greedy.put(CACHES + "more", "{}").code()).isEqualTo("cache-limit");
            assertThat(admin.with("writer").put(CACHES + "other", "{}").status())
                    .isEqualTo(201);
            assertThat(greedy.put(CACHES + "last", "{\"maxBytes\":9000}").status())
                    .isEqualTo(200);
            assertThat(greedy.delete(CACHES + "last").status()).isEqualTo(200);
            assertThat(greedy.put(CACHES + "more", "{}").status()).isEqualTo(201);
        } finally {
            names.forEach(name -> catalog.submit(
                    new Request(null, 0, null, new CacheCatalogCommand.Delete(name, Command.ANY_VERSION))));
        }
    }

    @Test
    void changingAnotherPrincipalsCacheGivesNoRightToDeleteIt() {
        var other = admin.with("writer");
        admin.with("writer").put(CACHES + "foreign", "{}");

        assertThat(other.put(CACHES + "foreign", "{\"ttl\":\"1m\"}").status()).isEqualTo(200);
        assertThat(other.delete(CACHES + "foreign").code()).isEqualTo("forbidden");
        assertThat(admin.with("operator").delete(CACHES + "foreign").status()).isEqualTo(200);
    }
}
