/** The HTTP API of the cluster as a whole: status, load, verification, backups and definitions. */
@NullMarked
package io.holdfast.web.admin;

import org.jspecify.annotations.NullMarked;
