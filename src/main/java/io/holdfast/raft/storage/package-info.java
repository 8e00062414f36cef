/**
 * What a node keeps on disk: its {@link DataDirectory}, {@link BackgroundSnapshots}, and the {@link LogBudget}.
 */
@NullMarked
package io.holdfast.raft.storage;

import org.jspecify.annotations.NullMarked;
