package io.holdfast.web;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The shares of one principal in the catalogs.
 *
 * @param cachesMax the largest number of caches that one principal has created
 * @param queuesMax the largest number of queues that one principal has created
 * @param semaphoresMax the largest number of semaphores that one principal has created
 * @param schedulesMax the largest number of schedules of one principal in one data group
 */
@ConfigurationProperties("holdfast.security")
record QuotaProperties(
        @DefaultValue("500") int cachesMax,
        @DefaultValue("5000") int queuesMax,
        @DefaultValue("90000") int semaphoresMax,
        @DefaultValue("10000") int schedulesMax) {

    QuotaProperties {
        if (cachesMax < 0 || queuesMax < 0 || semaphoresMax < 0 || schedulesMax < 0) {
            throw new IllegalArgumentException(
                    "holdfast.security.caches-max, queues-max, schedules-max and semaphores-max must be at least 0");
        }
    }
}
