package io.holdfast.cli.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;

/** Standard output, which is buffered, and standard error. Text is UTF-8, and lines end with a line feed. */
public final class Output {

    private final OutputStream out;
    private final PrintStream err;
    private final boolean isTerminal;
    private final SharedOptions options;

    public Output(Shell shell, SharedOptions options) {
        out = new BufferedOutputStream(shell.out(), 1 << 16);
        err = new PrintStream(shell.err(), true, UTF_8);
        isTerminal = shell.isOutputTerminal();
        this.options = options;
    }

    public boolean isJson() {
        return options.format.equals("json");
    }

    /** Returns whether to format for a person. In a pipe, commands keep the formats that scripts parse. */
    public boolean isForReading() {
        return options.format.isEmpty() ? isTerminal : !isJson();
    }

    /** Prints the response unchanged if JSON is requested, and returns whether it is. */
    public boolean printIfJson(Response response) {
        if (isJson()) {
            write(response.body());
        }
        return isJson();
    }

    public void say(String line) {
        write((line + "\n").getBytes(UTF_8));
    }

    public void write(byte[] bytes) {
        try {
            out.write(bytes);
        } catch (IOException e) {
            throw failure(e);
        }
        if (isTerminal) {
            flush();
        }
    }

    /** Delivers the output, or ends the command if that is impossible. Call this before waiting or acknowledging. */
    public void flush() {
        try {
            out.flush();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private static CommandFailure failure(IOException error) {
        return "Broken pipe".equals(error.getMessage())
                ? CommandFailure.brokenPipe()
                : CommandFailure.failed("cannot write the output: " + error.getMessage());
    }

    /** Prints a line on standard error. */
    public void note(String line) {
        prompt(line + "\n");
    }

    public void warn(String warning) {
        note("holdfast: warning: " + warning);
    }

    /** Prints the warnings of a response. */
    public void warnings(Document response) {
        response.list("warnings").forEach(warning -> warn(warning.text("")));
    }

    /** Prints a text on standard error, after the output so far. */
    public void prompt(String text) {
        try {
            out.flush();
        } catch (IOException _) {
            // The next write or flush reports it.
        }
        err.print(text);
    }
}
