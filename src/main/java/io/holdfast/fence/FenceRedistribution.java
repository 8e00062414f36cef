package io.holdfast.fence;

import io.holdfast.core.Redistribution;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;

/**
 * Starts the new data groups without tokens. A restore releases all locks, so the coordination group refuses every
 * earlier token; and the tokens of all old groups together could exceed the capacity of a new one.
 */
final class FenceRedistribution implements Redistribution {

    @Override
    public void add(OldGroup old, RowSource rows, int version) {
        new FencingTokenTable().load(rows, version);
    }

    @Override
    public void save(int group, RowSink rows) {
        new FencingTokenTable().save(rows);
    }
}
