/** Mutual TLS between nodes, with certificates that are reloaded when their files change. */
@NullMarked
package io.holdfast.security.tls;

import org.jspecify.annotations.NullMarked;
