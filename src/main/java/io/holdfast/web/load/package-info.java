/** Limits the number of requests that a node works on, and sheds the excess. */
@NullMarked
package io.holdfast.web.load;

import org.jspecify.annotations.NullMarked;
