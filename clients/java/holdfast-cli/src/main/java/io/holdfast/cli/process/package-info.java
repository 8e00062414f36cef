/** Other processes: a user's command, which must not outlive this program, and the reader of the output. */
package io.holdfast.cli.process;
