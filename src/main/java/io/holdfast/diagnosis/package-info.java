/** Findings: what is wrong with the cluster, and how to repair it. The rules are in the packages that own their facts. */
@NullMarked
package io.holdfast.diagnosis;

import org.jspecify.annotations.NullMarked;
