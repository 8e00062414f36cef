package io.holdfast.security;

import io.holdfast.testing.Concurrent;
import io.holdfast.web.EdgeApplication;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.springframework.boot.micrometer.metrics.test.autoconfigure.AutoConfigureMetrics;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;

/** Runs a test against the whole HTTP layer of a node that requires authentication. All such tests share one node. */
@SpringBootTest(
        classes = EdgeApplication.class,
        webEnvironment = WebEnvironment.RANDOM_PORT,
        properties = {
            "holdfast.leader-wait=300ms",
            "holdfast.request-timeout=2s",
            "holdfast.security.authentication=required",
            "holdfast.security.admin-key=" + Tenant.ADMIN_KEY,
            "holdfast.security.cluster-secret=" + Tenant.SECRET,
            "holdfast.audit.directory=target/audit-of-tests/${PID}",
            "holdfast.security.sessions-max=20",
            "holdfast.security.semaphores-max=10",
            "holdfast.security.schedules-max=2",
            "holdfast.audit.file-max=200KB"
        })
@Concurrent
@ResourceLock("secured node")
@AutoConfigureMetrics
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@interface SecuredTest {}
