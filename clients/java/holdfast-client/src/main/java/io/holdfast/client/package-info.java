/**
 * A client for the locks, semaphores, elections, member groups, queues and caches of a Holdfast cluster. The entry
 * point is {@link io.holdfast.client.Holdfast}.
 */
package io.holdfast.client;
