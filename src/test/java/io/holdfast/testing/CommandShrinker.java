package io.holdfast.testing;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reduces a failing sequence of commands to a minimal one. It only removes commands, so each has to make sense in any
 * state: commands refer to roles (the first holder, a stale token) rather than to results of earlier ones.
 */
public final class CommandShrinker {

    private CommandShrinker() {}

    /** Runs the commands; if they fail, throws an error with a minimal sequence that fails too. */
    public static <T> void run(List<T> commands, Consumer<List<T>> story) {
        if (failureOf(story, commands) == null) {
            return;
        }
        var fewest = fewest(commands, fewer -> failureOf(story, fewer) != null);
        var failure = failureOf(story, fewest);
        var message = new StringBuilder()
                .append(failure == null ? "the failure did not recur" : failure.getMessage())
                .append("\n" + fewest.size() + " of " + commands.size() + " commands suffice:");
        fewest.forEach(command -> message.append("\n    ").append(command));
        throw new AssertionError(message.toString(), failure);
    }

    /** A minimal failing list: it no longer fails if any single command is removed. */
    public static <T> List<T> fewest(List<T> commands, Predicate<List<T>> fails) {
        var kept = commands;
        int chunk = Math.max(1, kept.size() / 2);
        while (true) {
            var fewer = withoutChunks(kept, chunk, fails);
            if (fewer.size() == kept.size() && chunk == 1) {
                return kept;
            }
            kept = fewer;
            chunk = Math.max(1, chunk / 2);
        }
    }

    private static <T> List<T> withoutChunks(List<T> commands, int chunk, Predicate<List<T>> fails) {
        var kept = commands;
        for (int end = kept.size(); end > 0; end -= chunk) {
            int start = Math.max(0, end - chunk);
            var fewer = new ArrayList<>(kept.subList(0, start));
            fewer.addAll(kept.subList(end, kept.size()));
            if (fails.test(fewer)) {
                kept = fewer;
            }
        }
        return kept;
    }

    /** The error or exception of the run; null if it passes. */
    private static <T> @Nullable Throwable failureOf(Consumer<List<T>> story, List<T> commands) {
        try {
            story.accept(commands);
            return null;
        } catch (RuntimeException | AssertionError failure) {
            return failure;
        }
    }
}
