package io.holdfast.architecture.bad.util;

/** Violation: a participle as a class name. */
final class Taking {}
