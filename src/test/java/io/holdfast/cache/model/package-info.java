/**
 * A model of the cache coherence protocol that is small enough for an exhaustive search: one key, two or three nodes, a
 * leader and its successor, and a network that delays, reorders, duplicates and loses messages.
 *
 * <p>Read {@link io.holdfast.cache.model.Protocol} for what can happen, {@link io.holdfast.cache.model.ModelInvariants}
 * for what must hold, and {@link io.holdfast.cache.model.Rule} for the rules that ensure this.
 */
@NullMarked
package io.holdfast.cache.model;

import org.jspecify.annotations.NullMarked;
