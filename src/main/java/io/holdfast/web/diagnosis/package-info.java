/** Combines the findings of all nodes into one report, and publishes it in the API, the metrics and the health. */
@NullMarked
package io.holdfast.web.diagnosis;

import org.jspecify.annotations.NullMarked;
