package io.holdfast.cli.local;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.SymbolLookup;
import java.util.Collections;

/**
 * Sends Ctrl-C to the Windows console of the process with the given id. It is a program of its own, because it has to
 * leave its console and join that one, where it receives the event too.
 */
public final class ConsoleInterrupt {

    private static final int CTRL_C_EVENT = 0;
    private static final int ALL_PROCESSES = 0;

    private ConsoleInterrupt() {}

    public static void main(String[] arguments) throws Throwable {
        call("FreeConsole");
        if (!call("AttachConsole", Integer.parseInt(arguments[0]))
                || !call("GenerateConsoleCtrlEvent", CTRL_C_EVENT, ALL_PROCESSES)) {
            System.err.println("holdfast: cannot send Ctrl-C to process " + arguments[0]);
        }
    }

    @SuppressWarnings("restricted")
    private static boolean call(String function, Object... numbers) throws Throwable {
        var address = SymbolLookup.libraryLookup("kernel32", Arena.global()).findOrThrow(function);
        var parameters = Collections.nCopies(numbers.length, JAVA_INT).toArray(MemoryLayout[]::new);
        var handle = Linker.nativeLinker().downcallHandle(address, FunctionDescriptor.of(JAVA_INT, parameters));
        return (int) handle.invokeWithArguments(numbers) != 0;
    }
}
