/** The commands that save, verify and restore backups. */
package io.holdfast.cli.backup;
