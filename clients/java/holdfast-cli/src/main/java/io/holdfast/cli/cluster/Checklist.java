package io.holdfast.cli.cluster;

import io.holdfast.cli.core.Formats;
import io.holdfast.cli.core.Output;

/** Prints the results of doctor's checks as they arrive, and records whether one has failed. */
final class Checklist {

    private final Output output;
    private boolean hasFailed;

    Checklist(Output output) {
        this.output = output;
    }

    void ok(String result) {
        print("ok    ", result);
    }

    void note(String result) {
        print("note  ", result);
    }

    void warn(String result) {
        print("warn  ", result);
    }

    void fail(String result) {
        hasFailed = true;
        print("WRONG ", result);
    }

    /** Continues the previous result. */
    void detail(String text) {
        print("      ", text);
    }

    boolean hasFailed() {
        return hasFailed;
    }

    private void print(String prefix, String text) {
        output.say(prefix + Formats.printable(text));
        output.flush();
    }
}
