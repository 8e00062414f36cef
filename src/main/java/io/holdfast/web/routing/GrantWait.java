package io.holdfast.web.routing;

import java.time.Duration;

/**
 * How long a request for a lock, permits or leadership is held while it waits.
 *
 * @param acceptsTicket whether the client has specified {@code poll}. Any other client takes success for the grant.
 */
public record GrantWait(Duration timeout, boolean acceptsTicket) {}
