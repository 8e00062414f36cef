package io.holdfast.spring;

/**
 * The reason why a listener does not receive messages.
 *
 * @param isFatal whether the listener has stopped retrying
 */
record ListenerFault(String description, boolean isFatal) {}
