/** API keys: the hash of each secret, the principal it authenticates, and the principal's access. */
@NullMarked
package io.holdfast.security.apikey;

import org.jspecify.annotations.NullMarked;
