/** Spring Boot auto-configuration of the Holdfast client, with support for queues, caches, ShedLock and lock registries. */
package io.holdfast.spring;
