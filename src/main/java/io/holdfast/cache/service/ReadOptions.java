package io.holdfast.cache.service;

import io.holdfast.cache.access.ReadConsistency;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * The options of a read, parsed from the request headers.
 *
 * @param fills whether it can load a missing entry, and so wants a fill lease
 * @param timeout how long it waits while another client fills the entry
 * @param ahead the share of an entry's lifetime after which it is to be refreshed; with 1, only when it is stale
 * @param client whether the client is still connected, as far as that is known
 */
public record ReadOptions(
        ReadConsistency freshness, boolean fills, Duration timeout, double ahead, BooleanSupplier client) {}
