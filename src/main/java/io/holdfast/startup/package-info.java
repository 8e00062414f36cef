/** Starts a node: the commands of the jar, the check of the properties, and the report of a failed start. */
@NullMarked
package io.holdfast.startup;

import org.jspecify.annotations.NullMarked;
