package io.holdfast.cli.core;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

/** Ends a command with an exit code, and with a message that names the cause and the remedy. */
public final class CommandFailure extends RuntimeException {

    public static final int FAILED = 1;
    public static final int MISUSED = 2;
    public static final int UNREACHABLE = 69;
    /** The lock was not acquired, or there was no message or value. */
    public static final int NOTHING = 75;

    public static final int LOST = 76;
    public static final int DENIED = 77;
    /** The number of the signal is added to this. */
    public static final int SIGNALLED = 128;

    private static final int SIGPIPE = 13;
    private static final long serialVersionUID = 1;

    private final int exitCode;

    /** @param message empty if nothing is to be printed */
    public CommandFailure(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    public static CommandFailure failed(String message) {
        return new CommandFailure(FAILED, message);
    }

    public static CommandFailure misused(String message) {
        return new CommandFailure(MISUSED, message);
    }

    /** A reader such as {@code head} may exit early, which is no error to report. */
    public static CommandFailure brokenPipe() {
        return new CommandFailure(SIGNALLED + SIGPIPE, "");
    }

    /** Describes an I/O error. The messages of some name only the file. */
    public static String describe(IOException error) {
        return switch (error) {
            case NoSuchFileException _ -> error.getMessage() + ": no such file or directory";
            case AccessDeniedException _ -> error.getMessage() + ": permission denied";
            default -> error.getMessage() == null ? error.toString() : error.getMessage();
        };
    }

    public int exitCode() {
        return exitCode;
    }
}
