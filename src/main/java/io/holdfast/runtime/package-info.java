/** The process and its libraries: the build's commit, name lookups, connection errors and circuit breakers. */
@NullMarked
package io.holdfast.runtime;

import org.jspecify.annotations.NullMarked;
