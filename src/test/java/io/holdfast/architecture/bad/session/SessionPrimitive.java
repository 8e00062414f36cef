package io.holdfast.architecture.bad.session;

/** A primitive that other packages may depend on. */
public final class SessionPrimitive {}
