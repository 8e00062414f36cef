package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.core.Access;
import io.holdfast.security.IssuerProperties.Mapping;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClaimMappingsTest {

    private static final ClaimMappings MAPPINGS = new ClaimMappings(List.of(
            new Mapping("groups", "staff", "reader", List.of()),
            new Mapping("groups", "billing", "admin", List.of("queue:billing.")),
            new Mapping("sub", "root", "admin", List.of()),
            new Mapping("scope", "Holdfast.Writer", "writer", List.of()),
            new Mapping("kubernetes.io.serviceaccount.name", "backup-*", "operator", List.of())));

    @Test
    void aRestrictedRoleIsNotWidenedByAnUnrestrictedLowerOne() {
        assertThat(MAPPINGS.access(Map.of("groups", List.of("staff", "billing")))
                        .ruleTexts())
                .containsExactly("reader@*:", "admin@queue:billing.");
    }

    @Test
    void anUnrestrictedRoleIsNotNarrowedByOtherMappings() {
        assertThat(MAPPINGS.access(Map.of("sub", "root", "groups", "billing"))).isEqualTo(Access.ALL);
    }

    @Test
    void onlyScopesAreSplitAtSpaces() {
        assertThat(MAPPINGS.access(Map.of("scope", "openid Holdfast.Writer")).roleName())
                .isEqualTo("writer");
        assertThatThrownBy(() -> MAPPINGS.access(Map.of("sub", "not root"))).hasMessageContaining("no role");
    }

    @Test
    void namesInAPathMayContainDots() {
        assertThat(MAPPINGS.access(Map.of("kubernetes.io", Map.of("serviceaccount", Map.of("name", "backup-1"))))
                        .roleName())
                .isEqualTo("operator");
    }
}
