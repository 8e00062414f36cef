/** A node's persistent storage. Start with {@link DataDirectory}, {@link BackgroundSnapshots} and {@link LogBudget}. */
@NullMarked
package io.holdfast.raft.storage;

import org.jspecify.annotations.NullMarked;
