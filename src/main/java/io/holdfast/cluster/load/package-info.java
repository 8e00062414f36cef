/** Measures the load of each group, and finds the busiest keys, queues and locks of the cluster. */
@NullMarked
package io.holdfast.cluster.load;

import org.jspecify.annotations.NullMarked;
