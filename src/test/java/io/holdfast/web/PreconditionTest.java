package io.holdfast.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.holdfast.core.Command;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PreconditionTest {

    @Test
    void headersDetermineTheRequiredVersion() {
        assertThat(Precondition.of(null, null)).isEqualTo(Command.ANY_VERSION);
        assertThat(Precondition.of(null, "*")).isEqualTo(Command.NO_VERSION);
        assertThat(Precondition.of(" * ", null)).isEqualTo(Command.SOME_VERSION);
        assertThat(Precondition.of("\"13\"", null)).isEqualTo(13);
        assertThat(Precondition.of("13", null)).isEqualTo(13);
        assertThat(Precondition.of("\"13\", W/\"12\", \"13\"", null)).isEqualTo(13);
    }

    /** In commands, version 0 means that the resource must not exist. */
    @Test
    void versionZeroMatchesNothing() {
        assertThat(Precondition.of("\"0\"", null)).isEqualTo(Long.MAX_VALUE);
    }

    /** A compressing proxy turns a strong ETag into a weak one. */
    @Test
    void weakEtagIsParsedAsItsVersion() {
        assertThat(Precondition.of("W/\"13\"", null)).isEqualTo(13);
    }

    @ParameterizedTest
    @CsvSource({",\"13\"", "*,*", "\"a\",", "-1,", "'\"12\", \"13\"',"})
    void unsupportedPreconditionsAreRefused(String ifMatch, String ifNoneMatch) {
        assertThatExceptionOfType(ProblemException.class).isThrownBy(() -> Precondition.of(ifMatch, ifNoneMatch));
    }
}
