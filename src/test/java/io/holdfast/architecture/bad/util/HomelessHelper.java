package io.holdfast.architecture.bad.util;

/** Violation: a generic suffix, in a package that is not in the import table. */
public final class HomelessHelper {}
