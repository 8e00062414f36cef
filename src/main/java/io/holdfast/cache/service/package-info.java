/** The application layer of caches: routing to data groups, reads, writes, batches, eviction and reconciliation. */
@NullMarked
package io.holdfast.cache.service;

import org.jspecify.annotations.NullMarked;
