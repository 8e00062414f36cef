/**
 * Benchmarks: lock cycles against a fresh Holdfast cluster and the peers that are installed on the machine, and
 * Holdfast's queues and caches.
 */
@NullMarked
package io.holdfast.bench;

import org.jspecify.annotations.NullMarked;
