package io.holdfast.harness;

import io.holdfast.fixture.Lane;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs tests sequentially on a shared three-node cluster with a short log. A {@link ProcessCluster} parameter receives
 * that cluster, with all nodes ready and all links healed. Each test must use unique resource names. A test or
 * class with the tag {@link Lane#SIGNALS} gets processes, which replace embedded nodes.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(SharedProcessCluster.class)
@Order(OnSharedCluster.FIRST)
@Tag(Lane.FAULTS)
public @interface OnSharedCluster {

    /** Runs before the tests with their own clusters, so that two clusters never compete for CPU. */
    int FIRST = 1;
}
