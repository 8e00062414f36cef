/**
 * The coherence protocol: which nodes may keep a copy of a cache entry, and when a copy has to be dropped. It is a
 * directory protocol with MESI states. The <em>home</em> of an entry is the leader of its data group ({@link
 * io.holdfast.cache.protocol.HomeAgent}); each node with copies has a {@link io.holdfast.cache.protocol.CacheAgent}.
 * A node tracks the copies of its clients in a {@link io.holdfast.cache.protocol.ClientDirectory}.
 * This package holds the messages between them and the decisions of both sides. Nothing here sends, blocks or reads a
 * clock.
 */
@NullMarked
package io.holdfast.cache.protocol;

import org.jspecify.annotations.NullMarked;
