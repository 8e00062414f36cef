package io.holdfast.cache.service;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.access.EntryAccess;
import io.holdfast.cache.access.EntryRelay;
import io.holdfast.cache.access.ReadConsistency;
import io.holdfast.cache.access.ReadResult;
import io.holdfast.web.routing.DataGroupMutation;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Reads and writes single entries through a chosen node. */
@Component
public final class RelayedEntries {

    private final EntryAccess entryAccess;
    private final EntryRelay relay;
    private final EntryWriter writer;

    RelayedEntries(EntryAccess entryAccess, EntryRelay relay, EntryWriter writer) {
        this.entryAccess = entryAccess;
        this.relay = relay;
        this.writer = writer;
    }

    /** Reads the entry from its home, and leaves all copies as they are. */
    public ReadResult readAtHome(CacheKey key) {
        return entryAccess.read(key, ReadConsistency.FROM_HOME);
    }

    /** @param node null to read as {@link #readAtHome} does */
    public EntryRelay.Probe read(@Nullable String node, CacheKey key) {
        return node == null ? EntryRelay.Probe.of(readAtHome(key)) : relay.read(node, key);
    }

    /** @param node null for an ordinary write by this node */
    public CacheResult write(@Nullable String node, CacheCommand.Write command, DataGroupMutation mutation) {
        var key = command.key();
        return node == null
                ? writer.change(key, "", command, mutation)
                : writer.change(key, "", command, mutation, request -> relay.change(node, key, request));
    }
}
