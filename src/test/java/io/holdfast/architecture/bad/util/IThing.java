package io.holdfast.architecture.bad.util;

/** Violation: a type prefix. */
public interface IThing {}
