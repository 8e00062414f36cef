/** The bounded history of cluster, queue and cache statistics that every node keeps in memory. */
@NullMarked
package io.holdfast.web.history;

import org.jspecify.annotations.NullMarked;
