/** The HTTP API of keys, the authentication of requests by key, and the creation of the first key. */
@NullMarked
package io.holdfast.security.apikey.web;

import org.jspecify.annotations.NullMarked;
