/** The commands for the schedules of queues. */
package io.holdfast.cli.schedule;
