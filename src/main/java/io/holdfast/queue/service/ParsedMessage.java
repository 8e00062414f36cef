package io.holdfast.queue.service;

import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A message of a batch, or the problem with it. */
public record ParsedMessage(
        @Nullable OutgoingMessage message, @Nullable Problem problem) {

    public static ParsedMessage of(Supplier<OutgoingMessage> parser) {
        try {
            return new ParsedMessage(parser.get(), null);
        } catch (ProblemException e) {
            return new ParsedMessage(null, e.problem());
        }
    }
}
