/** The archive of a whole cluster: a tar file with a description, the snapshots of all groups, and checksums. */
@NullMarked
package io.holdfast.archive;

import org.jspecify.annotations.NullMarked;
