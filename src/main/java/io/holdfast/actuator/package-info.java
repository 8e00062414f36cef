/** The monitoring endpoints of a node: health checks, metrics, and its role in the cluster. */
@NullMarked
package io.holdfast.actuator;

import org.jspecify.annotations.NullMarked;
