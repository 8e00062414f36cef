package io.holdfast.security.apikey.web;

import org.jspecify.annotations.Nullable;

/** @param text null if the build has no version information */
record ServerVersion(@Nullable String text) {}
