/** What all commands share: the shell, the connection, requests, output and failures. */
package io.holdfast.cli.core;
