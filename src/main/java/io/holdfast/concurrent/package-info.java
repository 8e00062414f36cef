/** Periodic tasks, timeouts, and the state of the scheduler of virtual threads. */
@NullMarked
package io.holdfast.concurrent;

import org.jspecify.annotations.NullMarked;
