package io.holdfast.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.holdfast.core.Access;
import io.holdfast.core.AccessRole;
import io.holdfast.core.AccessRule;
import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.FeatureMissingException;
import io.holdfast.core.FencingToken;
import io.holdfast.core.Guard;
import io.holdfast.core.NameSyntax;
import io.holdfast.core.Owner;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.lock.LockCommand;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.security.apikey.ApiKeyCommand;
import io.holdfast.security.apikey.ApiKeyHash;
import io.holdfast.security.apikey.ApiKeyId;
import io.holdfast.semaphore.SemaphoreCommand;
import io.holdfast.semaphore.SemaphoreName;
import io.holdfast.session.SessionCommand;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Values that would halt a node of the first release are not written until all such nodes have been upgraded. */
class FeatureLevelTest {

    private static final SessionId SESSION = new SessionId(1, 2);

    private boolean upgraded;
    private final Codec codec =
            new Codec(WireTypes.PRIMITIVES, () -> upgraded ? FeatureBound.NAMES : FeatureBound.FIRST);

    private static Request acquire(String lock, Guard guard) {
        var command =
                new LockCommand.Acquire(new LockName(lock), new Owner(SESSION, "M\u00fcller/1"), LockMode.X, 0, 0);
        return new Request(null, 0, null, guard, command);
    }

    private void waits(Request request) {
        upgraded = false;
        assertThatExceptionOfType(FeatureMissingException.class).isThrownBy(() -> codec.encodeRequest(request));
        upgraded = true;
        assertThat(codec.decodeRequest(codec.encodeRequest(request))).isEqualTo(request);
    }

    @Test
    void extendedNamesNeedTheFeatureLevelInEveryField() {
        waits(acquire("orders/42", null));
        waits(acquire("orders", new Guard("M\u00fcller", 1)));
        var access = new Access(AccessRole.WRITER, List.of(new AccessRule("lock", "team a/", AccessRole.WRITER)));
        Command create = new ApiKeyCommand.Create(new ApiKeyId(1), "a", new ApiKeyHash(1, 2, 3, 4), access, 0);
        waits(new Request(null, 0, null, null, create));
    }

    @Test
    void extensionWithAMinimumHoldNeedsTheFeatureLevel() {
        var extend = new LockCommand.Extend(new LockName("orders"), SESSION, null, new FencingToken(3), 1_000);
        assertThatCode(() -> codec.encodeRequest(new Request(null, 0, null, null, extend)))
                .doesNotThrowAnyException();

        waits(new Request(null, 0, null, null, new LockCommand.ExtendMinHold(extend, 1_000)));
    }

    @Test
    void recordNeedsOnlyItsOwnFeatureLevel() {
        upgraded = true;
        var verify = new Request(null, 0, null, new SessionCommand.VerifyReplicas(false));

        assertThatCode(() -> codec.encodeRequest(acquire("orders/42", null))).doesNotThrowAnyException();
        assertThatExceptionOfType(FeatureMissingException.class).isThrownBy(() -> codec.encodeRequest(verify));
    }

    @Test
    void legacyNameNeedsNoFeatureLevelForAnyOwner() {
        assertThatCode(() -> codec.encodeRequest(acquire("aZ09._-:", null))).doesNotThrowAnyException();
    }

    @Test
    void onlyLegacyNameCharactersAreValidAtTheFirstFeatureLevel() {
        for (char c = 0x21; c < 0x7f; c++) {
            boolean isOld = Character.isLetterOrDigit(c) || "._-:".indexOf(c) >= 0;
            assertThat(NameSyntax.featureLevel(String.valueOf(c)))
                    .isEqualTo(isOld ? FeatureBound.FIRST : FeatureBound.NAMES);
        }
    }

    @Test
    void appendedComponentNeedsTheFeatureLevelUnlessDefault() {
        var name = new SemaphoreName("db");
        var conditional = new Request(null, 0, null, new SemaphoreCommand.Define(name, 2, true, null));
        var current = new Codec(WireTypes.PRIMITIVES);

        assertThatCode(() -> codec.encodeRequest(new Request(null, 0, null, new SemaphoreCommand.Define(name, 2))))
                .doesNotThrowAnyException();
        assertThatExceptionOfType(FeatureMissingException.class).isThrownBy(() -> codec.encodeRequest(conditional));
        assertThat(current.decodeRequest(current.encodeRequest(conditional))).isEqualTo(conditional);
    }
}
