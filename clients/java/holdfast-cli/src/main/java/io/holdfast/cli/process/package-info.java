/** Runs a user's command so that it cannot outlive this program unnoticed. */
package io.holdfast.cli.process;
