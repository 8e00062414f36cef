package io.holdfast.process;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * For tests of three nodes with a short log, which one cluster serves one after the other: a parameter of type {@link ProcessCluster}
 * is that cluster, with all nodes ready and all links whole. Names of locks and the like have to be the test's own.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(SharedProcessCluster.class)
@Order(OnSharedCluster.FIRST)
@interface OnSharedCluster {

    /** Before the tests with clusters of their own, so that never two clusters share the processors. */
    int FIRST = 1;
}
