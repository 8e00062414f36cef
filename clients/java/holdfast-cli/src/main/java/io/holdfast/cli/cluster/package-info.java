/** The commands that show and manage a cluster. */
package io.holdfast.cli.cluster;
