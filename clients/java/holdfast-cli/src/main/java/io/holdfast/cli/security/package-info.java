/** The commands for API keys, certificates and the audit log. */
package io.holdfast.cli.security;
