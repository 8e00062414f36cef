/** Member groups: members that stay as long as their sessions live, a value for each, and a version that clients can watch. */
@NullMarked
package io.holdfast.membergroup;

import org.jspecify.annotations.NullMarked;
