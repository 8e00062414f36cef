/**
 * Compares Holdfast with other systems, and with its other builds.
 *
 * <p>Each subcommand of {@link Bench} but one is a {@link ComparisonCommand}, which lists its comparisons. A {@link
 * Comparison} has a side for each system: a {@link Contender}, which starts the servers, and a load. The {@link
 * Campaign} burns them in and alternates their runs, and {@link Ratios} divides the results. To time something else
 * through the Java clients, add a constant to {@link ClientPart}; for a program in another language, see {@link
 * WorkerLoad}.
 */
@NullMarked
package io.holdfast.bench;

import org.jspecify.annotations.NullMarked;
