/** The launcher: the commands of a checkout, which run a cluster on this machine. */
package io.holdfast.cli.local;
