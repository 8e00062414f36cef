package io.holdfast.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.ImplicitSession;
import io.holdfast.core.SessionId;
import io.holdfast.session.SessionCommand.EndSession;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionRequestTest {

    private static final SessionId ID = new SessionId(1, 1);

    @ParameterizedTest
    @CsvSource({"0, 30000, false", "3600000, 3600000, false", "3600001, 30000, true"})
    void duringAnUpgradeAFixedTtlCoversTheLeaseIfItCan(long leaseMillis, long ttlMillis, boolean needsUpgrade) {
        var request = new SessionRequest<>(new ImplicitSession(ID, "a", 30_000, true), new EndSession(ID), leaseMillis);

        assertThat(request.atLevel(FeatureBound.REQUEST_REPORTS).implicitSession())
                .isEqualTo(new ImplicitSession(ID, "a", ttlMillis, needsUpgrade));
        assertThat(request.atLevel(FeatureBound.SAFE_DEFAULTS)).isEqualTo(request);
    }
}
