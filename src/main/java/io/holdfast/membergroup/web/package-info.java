/** The HTTP API of member groups. */
@NullMarked
package io.holdfast.membergroup.web;

import org.jspecify.annotations.NullMarked;
