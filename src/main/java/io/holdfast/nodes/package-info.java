/**
 * A replicated registry of the cluster's nodes with their addresses, their removal, and the assignment of data groups
 * to them.
 */
@NullMarked
package io.holdfast.nodes;

import org.jspecify.annotations.NullMarked;
