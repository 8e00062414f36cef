/** Other processes: a user's command, which must not outlive this program, the reader of the output, and signals. */
package io.holdfast.cli.process;
