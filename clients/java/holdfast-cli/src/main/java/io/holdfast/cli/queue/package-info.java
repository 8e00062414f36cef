/** The commands for queues, their messages and their mirror. */
package io.holdfast.cli.queue;
