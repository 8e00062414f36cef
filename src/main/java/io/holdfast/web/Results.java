package io.holdfast.web;

import io.holdfast.core.Result;

/** Checks that a command returned a result of the expected type. Any other type is a defect. */
public final class Results {

    private Results() {}

    public static <R extends Result> R expect(Result result, Class<R> type) {
        if (!type.isInstance(result)) {
            throw unexpected(result);
        }
        return type.cast(result);
    }

    public static IllegalStateException unexpected(Result result) {
        return new IllegalStateException("unexpected result of a command: " + result);
    }
}
