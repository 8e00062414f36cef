/** Routes requests to the node that can handle them, by redirect or forwarding, and submits their commands. */
@NullMarked
package io.holdfast.web.routing;

import org.jspecify.annotations.NullMarked;
