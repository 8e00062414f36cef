/** Access to the Redis connection, shared by the backing store of caches and the queue mirror. */
@NullMarked
package io.holdfast.redis;

import org.jspecify.annotations.NullMarked;
