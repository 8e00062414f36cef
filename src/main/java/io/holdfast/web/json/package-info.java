/** Reads the JSON of requests within the limits of memory, and writes stored JSON into responses. */
@NullMarked
package io.holdfast.web.json;

import org.jspecify.annotations.NullMarked;
