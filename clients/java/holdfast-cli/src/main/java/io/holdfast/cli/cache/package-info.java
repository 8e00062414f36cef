/** The commands for caches and their entries. */
package io.holdfast.cli.cache;
