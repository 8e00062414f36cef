package io.holdfast.cli.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Calls the functions of a system library. Each argument is an int, a long or a memory segment. */
@SuppressWarnings("restricted")
record NativeLibrary(SymbolLookup symbols) {

    static NativeLibrary c() {
        return new NativeLibrary(Linker.nativeLinker().defaultLookup());
    }

    static NativeLibrary named(String name) {
        return new NativeLibrary(SymbolLookup.libraryLookup(name, Arena.global()));
    }

    boolean has(String function) {
        return symbols.find(function).isPresent();
    }

    /** Returns the strings of a variable such as {@code environ}, each with its address. */
    Map<String, MemorySegment> strings(String variable) {
        var strings = new HashMap<String, MemorySegment>();
        var pointers = symbols.findOrThrow(variable)
                .reinterpret(ADDRESS.byteSize())
                .get(ADDRESS, 0)
                .reinterpret(Long.MAX_VALUE);
        for (int i = 0; pointers.getAtIndex(ADDRESS, i).address() != 0; i++) {
            var string = pointers.getAtIndex(ADDRESS, i).reinterpret(Long.MAX_VALUE);
            strings.put(string.getString(0), string);
        }
        return strings;
    }

    int call(String function, Object... arguments) {
        return (int) invoke(function, JAVA_INT, arguments);
    }

    MemorySegment callForPointer(String function, Object... arguments) {
        return (MemorySegment) invoke(function, ADDRESS, arguments);
    }

    private Object invoke(String function, MemoryLayout result, Object[] arguments) {
        var layouts = Stream.of(arguments).map(argument -> switch (argument) {
            case Integer _ -> JAVA_INT;
            case Long _ -> JAVA_LONG;
            default -> ADDRESS;
        });
        var descriptor = FunctionDescriptor.of(result, layouts.toArray(MemoryLayout[]::new));
        try {
            return Linker.nativeLinker()
                    .downcallHandle(symbols.findOrThrow(function), descriptor)
                    .invokeWithArguments(arguments);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call " + function, e);
        }
    }
}
