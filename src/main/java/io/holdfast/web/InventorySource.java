package io.holdfast.web;

import java.util.List;

/** Counts the contents of one kind of resource, for the description of a backup. */
public interface InventorySource {

    /**
     * The contents of one resource, according to this node's replicas.
     *
     * @param items the number of messages or entries
     * @param complete whether this node has a replica of all its data groups
     */
    record Row(String name, long items, long bytes, boolean complete) {}

    /** The name of the kind, in the plural. */
    String section();

    List<Row> rows();
}
