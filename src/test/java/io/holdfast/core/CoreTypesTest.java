package io.holdfast.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the limits of the value types that all packages share. */
class CoreTypesTest {

    private record Done() implements Result {}

    private record Rang(SessionId session) implements Event {
        @Override
        public Topic topic() {
            return new Bell();
        }
    }

    private record Bell() implements Topic {}

    private static final class NoRecord implements Result {}

    @Test
    void aStampIsNeverNegative() {
        assertThatCode(() -> new Stamp(0, 0)).doesNotThrowAnyException();
        assertThatIllegalArgumentException().isThrownBy(() -> new Stamp(-1, 0));
        assertThatIllegalArgumentException().isThrownBy(() -> new Stamp(0, -1));
    }

    @Test
    void typeTagRequiresTwoOneByteNumbersAndARecordType() {
        assertThatCode(() -> new TypeTag<Result>(TypeTag.NUMBER_MAX, TypeTag.NUMBER_MAX, Done.class))
                .doesNotThrowAnyException();
        assertThatCode(() -> new TypeTag<Result>(0, 1, Done.class)).doesNotThrowAnyException();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new TypeTag<Result>(TypeTag.NUMBER_MAX + 1, 1, Done.class));
        assertThatIllegalArgumentException().isThrownBy(() -> new TypeTag<Result>(-1, 1, Done.class));
        assertThatIllegalArgumentException().isThrownBy(() -> new TypeTag<Result>(1, 0, Done.class));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new TypeTag<Result>(1, TypeTag.NUMBER_MAX + 1, Done.class));
        assertThatIllegalArgumentException().isThrownBy(() -> new TypeTag<Result>(1, 1, NoRecord.class));
    }

    @Test
    void anOutcomeIsImmutable() {
        var rang = new Rang(new SessionId(0, 1));
        var events = new ArrayList<Event>(List.of(rang));

        var commandOutcome = new CommandOutcome<>(new Done(), events);
        events.clear();

        assertThat(commandOutcome.events()).containsExactly(rang);
        assertThat(CommandOutcome.of(new Done(), rang)).isEqualTo(commandOutcome);
    }

    /** The text is hashed into stored fingerprints. */
    @Test
    void guardTextFormatIsStable() {
        assertThat(new Guard("ledger", 5)).hasToString("Guard[lock=ledger, token=5]");
    }
}
