package io.holdfast.disk;

/** Name and size of a database file that belongs to a snapshot. A snapshot is complete only with all of them. */
public record StoreFile(String name, long bytes) {}
