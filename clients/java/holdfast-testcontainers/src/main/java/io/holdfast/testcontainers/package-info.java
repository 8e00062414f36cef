/** Testcontainers support for Holdfast. */
package io.holdfast.testcontainers;
