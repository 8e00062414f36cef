/** The commands for topics. */
package io.holdfast.cli.topic;
