/** The application layer of queues: routing to shards, sending, waiting, settling, purging and reconciliation. */
@NullMarked
package io.holdfast.queue.service;

import org.jspecify.annotations.NullMarked;
