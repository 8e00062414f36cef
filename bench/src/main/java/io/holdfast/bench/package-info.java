/**
 * Compares Holdfast with other systems, and with its other builds.
 *
 * <p>Most subcommands of {@link Bench} are a {@link ComparisonCommand}, which lists its comparisons. A {@link
 * Comparison} has a side for each system: a {@link Contender}, which starts the servers, and a load. The {@link
 * Campaign} burns them in and alternates their runs, and {@link Ratios} divides the results. To time something else
 * through the Java clients, add a constant to {@link ClientPart}; for a program in another language, see {@link
 * WorkerLoad}.
 *
 * <p>{@link FeaturesCommand} times single operations instead. To add a row, add a {@link Feature}, and a case to each
 * {@link FeatureDriver} whose interface has it.
 */
@NullMarked
package io.holdfast.bench;

import org.jspecify.annotations.NullMarked;
