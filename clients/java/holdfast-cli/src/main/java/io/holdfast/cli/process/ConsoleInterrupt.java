package io.holdfast.cli.process;

/**
 * Sends Ctrl-C to the Windows console of the process with the given id. It is a program of its own, because it has to
 * leave its console and join that one, where it receives the event too.
 */
public final class ConsoleInterrupt {

    private static final int CTRL_C_EVENT = 0;
    private static final int ALL_PROCESSES = 0;

    private ConsoleInterrupt() {}

    public static void main(String[] arguments) {
        var kernel = NativeLibrary.named("kernel32");
        kernel.call("FreeConsole");
        if (kernel.call("AttachConsole", Integer.parseInt(arguments[0])) == 0
                || kernel.call("GenerateConsoleCtrlEvent", CTRL_C_EVENT, ALL_PROCESSES) == 0) {
            System.err.println("holdfast: cannot send Ctrl-C to process " + arguments[0]);
        }
    }
}
