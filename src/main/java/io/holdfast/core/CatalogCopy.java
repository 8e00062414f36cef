package io.holdfast.core;

import java.util.ArrayDeque;
import java.util.Deque;

/** A private copy of a catalog, on which commands can be tried. */
public final class CatalogCopy implements RowSource {
    private final Deque<Record> rows = new ArrayDeque<>();

    /** Captures the rows of the catalog. This is the only step that needs access to the replica. */
    public CatalogCopy(CatalogMachine<?, ?, ?> catalog) {
        catalog.save(rows::add);
    }

    /** Builds the copy. Must be called only once. */
    public <M extends CatalogMachine<?, ?, ?>> M loadInto(M empty, int snapshotVersion) {
        empty.load(this, snapshotVersion);
        return empty;
    }

    @Override
    public boolean hasNext() {
        return !rows.isEmpty();
    }

    @Override
    public <T extends Record> T take(Class<T> type) {
        return type.cast(rows.remove());
    }
}
