package io.holdfast.architecture.bad.util;

/** Violation: another class has the same simple name. */
final class Twin {}
