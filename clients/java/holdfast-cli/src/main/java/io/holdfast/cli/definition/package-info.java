/** The settings of queues and caches, and definitions files. */
package io.holdfast.cli.definition;
