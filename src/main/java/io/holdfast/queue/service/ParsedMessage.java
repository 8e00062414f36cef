package io.holdfast.queue.service;

import io.holdfast.web.MemoryRefusedException;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A message of a batch, or the problem with it. */
public record ParsedMessage(
        @Nullable OutgoingMessage message, @Nullable Problem problem) {

    public static ParsedMessage of(Supplier<OutgoingMessage> parser) {
        try {
            return new ParsedMessage(parser.get(), null);
        } catch (MemoryRefusedException e) {
            throw e;
        } catch (ProblemException e) {
            return new ParsedMessage(null, e.problem());
        }
    }

    /** See {@link OutgoingMessage#withSubject}. */
    public ParsedMessage withSubject(@Nullable String subject) {
        return of(() -> orThrow().withSubject(subject));
    }

    /** @throws ProblemException if the message is invalid */
    OutgoingMessage orThrow() {
        if (message == null) {
            throw new ProblemException(Objects.requireNonNull(problem));
        }
        return message;
    }
}
