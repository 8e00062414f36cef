package io.holdfast.architecture.bad.store;

/** Violation: another class has the same simple name. */
final class Twin {}
