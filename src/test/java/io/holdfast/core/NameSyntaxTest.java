package io.holdfast.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NameSyntaxTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "n",
                "aZ09._-:",
                "...",
                ".hidden",
                "a..b",
                "orders/42",
                "DOMAIN\\user",
                "a b",
                "a@b",
                "a%2Fb",
                "M\u00fcller",
                "\u6ce8\u6587",
                "\ud83d\udd12"
            })
    void aNameMayBeAnyText(String name) {
        assertThat(NameSyntax.isValid(name)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "..", "a\nb", "\0", "a\u007f", "\u0085", "a\ud83d", "\udd12\ud83d"})
    void namesThatBreakAPathOrALineAreRejected(String name) {
        assertThat(NameSyntax.isValid(name)).isFalse();
    }

    @Test
    void theNameLengthIsLimitedInBytes() {
        assertThat(NameSyntax.isValid("n".repeat(NameSyntax.BYTES_MAX))).isTrue();
        assertThat(NameSyntax.isValid("n".repeat(NameSyntax.BYTES_MAX + 1))).isFalse();
        assertThat(NameSyntax.isValid("\u00fc".repeat(127) + "n")).isTrue();
        assertThat(NameSyntax.isValid("\u00fc".repeat(128))).isFalse();
        assertThat(NameSyntax.isValid("\ud83d\udd12".repeat(63) + "\u6ce8")).isTrue();
        assertThat(NameSyntax.isValid("\ud83d\udd12".repeat(64))).isFalse();
    }

    @Test
    void theErrorNamesTheInvalidCharacterAndItsPosition() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NameSyntax.check("a lock's name", "ab\u0007"))
                .withMessage("a lock's name must not contain control characters; remove U+0007 at position 3");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Text.check("an owner's name", "\ud83d"))
                .withMessageStartingWith("an owner's name has half a surrogate pair");
    }

    @Test
    void rulePrefixMayContainRuleDelimiters() {
        for (var prefix : new String[] {"a@b", "writer@lock:", ":", "a:b@c", "a b", "*"}) {
            var rule = new AccessRule("lock", prefix, AccessRole.WRITER);

            assertThat(AccessRule.parse(rule.toString(), AccessRole.READER)).isEqualTo(rule);
            assertThat(AccessRule.parse("lock:" + prefix, AccessRole.WRITER)).isEqualTo(rule);
        }
    }
}
