/** The entry point of the command line: finds a command, parses its arguments and runs it. */
package io.holdfast.cli;
