package io.holdfast.cli.core;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.function.IntConsumer;

/** Lets a command handle signals, which otherwise end the program at once. */
public interface Signals {

    /** Handles the signals of this process. The JDK's class has no supported counterpart, and the compiler rejects it. */
    Signals OF_PROCESS = (name, handler) -> {
        try {
            var signalType = Class.forName("sun.misc.Signal");
            var handlerType = Class.forName("sun.misc.SignalHandler");
            var signal = signalType.getConstructor(String.class).newInstance(name);
            int number = (int) signalType.getMethod("getNumber").invoke(signal);
            var proxy = Proxy.newProxyInstance(null, new Class<?>[] {handlerType}, (_, _, _) -> {
                handler.accept(number);
                return null;
            });
            signalType.getMethod("handle", signalType, handlerType).invoke(null, signal, proxy);
        } catch (InvocationTargetException _) {
            // This system has no such signal.
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this Java runtime lacks the module jdk.unsupported", e);
        }
    };

    /** Replaces the handler of a signal, such as TERM. The handler gets the signal's number, on a thread of its own. */
    void handle(String name, IntConsumer handler);

    /** Replaces the handlers of the signals that request the end of the program. */
    default void onStop(IntConsumer handler) {
        handle("TERM", handler);
        handle("INT", handler);
        handle("HUP", handler);
    }
}
