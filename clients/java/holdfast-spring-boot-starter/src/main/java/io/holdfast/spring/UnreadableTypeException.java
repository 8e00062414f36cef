package io.holdfast.spring;

import java.lang.reflect.Type;

/** Thrown if Jackson cannot construct a type that a listener declares. The fault is the listener's, not the message's. */
final class UnreadableTypeException extends IllegalArgumentException {

    private static final long serialVersionUID = 1;

    UnreadableTypeException(Type type, Exception cause) {
        super(
                "Jackson cannot construct " + type.getTypeName()
                        + "; use concrete classes, or add a creator or type information: " + cause.getMessage(),
                cause);
    }
}
