package io.holdfast.architecture.bad.lock.web;

import io.holdfast.architecture.bad.lock.LockPrimitive;
import java.util.List;
import org.springframework.web.bind.annotation.RestController;

/** Violation: a public, misnamed controller with fields of forbidden types. */
@RestController
public class LockEndpoint {

    private final LockPrimitive locks = new LockPrimitive();
    private final List<String> names = List.of("a");

    String other() {
        return locks.other() + names;
    }
}
