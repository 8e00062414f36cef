/** Runs Spring Boot tests against a disposable node; see {@link io.holdfast.test.AutoConfigureHoldfast}. */
package io.holdfast.test;
