package io.holdfast.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AccessTest {

    private static final Access EVERYWHERE = new Access(AccessRole.WRITER, List.of());
    private static final Access SOMEWHERE = new Access(
            AccessRole.OPERATOR,
            List.of(
                    new AccessRule("lock", "a.", AccessRole.WRITER),
                    new AccessRule("*", "shared.", AccessRole.READER)));

    @Test
    void aRoleIncludesAllLowerRoles() {
        assertThat(EVERYWHERE.allows(AccessRole.READER, "lock", "x")).isTrue();
        assertThat(EVERYWHERE.allows(AccessRole.WRITER, "queue", "y")).isTrue();
        assertThat(EVERYWHERE.allows(AccessRole.OPERATOR, "lock", "x")).isFalse();
    }

    @Test
    void aRuleAppliesToItsTypeAndPrefixOnly() {
        assertThat(SOMEWHERE.allows(AccessRole.WRITER, "lock", "a.x")).isTrue();
        assertThat(SOMEWHERE.allows(AccessRole.WRITER, "lock", "a")).isFalse();
        assertThat(SOMEWHERE.allows(AccessRole.WRITER, "lock", "b.x")).isFalse();
        assertThat(SOMEWHERE.allows(AccessRole.WRITER, "queue", "a.x")).isFalse();
        assertThat(SOMEWHERE.allows(AccessRole.READER, "queue", "shared.q")).isTrue();
    }

    @Test
    void aRuleGrantsNoMoreThanItsOwnRole() {
        assertThat(SOMEWHERE.allows(AccessRole.OPERATOR, "lock", "a.x")).isFalse();
        assertThat(SOMEWHERE.allows(AccessRole.WRITER, "queue", "shared.q")).isFalse();
        assertThat(SOMEWHERE.allows(AccessRole.OPERATOR)).isFalse();
        assertThat(SOMEWHERE.allows(AccessRole.WRITER)).isTrue();
    }

    @Test
    void aRuleGrantsNoMoreThanTheRoleOfThePrincipal() {
        var reader = new Access(AccessRole.READER, List.of(new AccessRule("lock", "", AccessRole.ADMIN)));

        assertThat(reader.allows(AccessRole.WRITER, "lock", "x")).isFalse();
    }

    @Test
    void aListNeedsAccessToItsWholePrefix() {
        assertThat(SOMEWHERE.allows(AccessRole.READER, "lock", "")).isFalse();
        assertThat(SOMEWHERE.allows(AccessRole.READER, "lock", "a.")).isTrue();
        assertThat(EVERYWHERE.allows(AccessRole.READER, "lock", "")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"writer@lock:a.", "reader@*:", "admin@queue:jobs:x"})
    void aRuleIsParsedFromItsText(String text) {
        assertThat(AccessRule.parse(text, AccessRole.READER)).hasToString(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "lock", "king@lock:", "Lock:", "lock:a\nb", ":", "lo ck:x"})
    void anInvalidRuleIsRejected(String text) {
        assertThatThrownBy(() -> AccessRule.parse(text, AccessRole.READER))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
