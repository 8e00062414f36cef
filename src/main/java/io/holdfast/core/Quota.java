package io.holdfast.core;

/**
 * The principal that creates a definition in a catalog, and its limit. The limit is part of the command, because nodes
 * may be configured differently.
 *
 * @param max how many of the existing definitions the principal may have created
 */
public record Quota(String principal, int max) {}
