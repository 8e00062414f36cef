/** Holds the requests that wait for a ticket or a change, and claims what they are granted. */
@NullMarked
package io.holdfast.web.ticket;

import org.jspecify.annotations.NullMarked;
