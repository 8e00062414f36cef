package io.holdfast.cache.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.ProveOnly;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@ProveOnly
class ClientModelTest {

    @Test
    void noRunLeavesAClientWithAnOutdatedCopy() {
        var found = ClientModel.search(null);

        assertThat(found.trace()).isEmpty();
        assertThat(found.states()).isGreaterThan(10_000);
    }

    /** The model has neither tags nor expiry; the simulation covers those two rules. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"PURGE_WAITS", "COPY_EXPIRES_WITH_ENTRY"})
    void removingARuleLeavesAnOutdatedCopy(ClientRule rule) {
        assertThat(ClientModel.search(rule).trace()).contains("the client receives the value", "the change commits");
    }
}
