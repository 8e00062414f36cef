/** The commands for locks, sessions, semaphores, elections and member groups. */
package io.holdfast.cli.lock;
