package io.holdfast.core;

/** File names in a node's data directory that are also needed outside the storage layer. */
public final class NodeFiles {

    /** Identifies the node and its cluster. A directory without this file has not been used by a node. */
    public static final String IDENTITY = "identity.json";

    private NodeFiles() {}
}
