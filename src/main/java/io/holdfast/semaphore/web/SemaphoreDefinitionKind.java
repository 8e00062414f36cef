package io.holdfast.semaphore.web;

import static io.holdfast.semaphore.SemaphorePrimitive.SEMAPHORES;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.semaphore.SemaphoreLimits;
import io.holdfast.semaphore.SemaphoreName;
import io.holdfast.semaphore.web.SemaphoreRequests.DefineSemaphoreRequest;
import io.holdfast.web.DefinitionKind;
import io.holdfast.web.RequestInput;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Exports and validates the semaphores of a definitions file. */
@Component
final class SemaphoreDefinitionKind implements DefinitionKind<DefineSemaphoreRequest> {

    private final CoordinationGroup coordinationGroup;

    SemaphoreDefinitionKind(CoordinationGroup coordinationGroup) {
        this.coordinationGroup = coordinationGroup;
    }

    @Override
    public String kind() {
        return "semaphore";
    }

    @Override
    public Class<DefineSemaphoreRequest> settingsType() {
        return DefineSemaphoreRequest.class;
    }

    @Override
    public DefineSemaphoreRequest defaults() {
        return new DefineSemaphoreRequest(null);
    }

    @Override
    public int countMax() {
        return SemaphoreLimits.SEMAPHORES_MAX;
    }

    @Override
    public List<Stored<DefineSemaphoreRequest>> list(String prefix, @Nullable String after, int limit) {
        var last = after == null ? null : new SemaphoreName(after);
        return coordinationGroup
                .read(SEMAPHORES, (semaphores, _) -> semaphores.queries().list(prefix, last, limit))
                .stream()
                .map(view ->
                        new Stored<>(view.semaphore().toString(), new DefineSemaphoreRequest(view.permits()), null))
                .toList();
    }

    @Override
    public DefineSemaphoreRequest resolve(
            String name, DefineSemaphoreRequest requested, @Nullable DefineSemaphoreRequest current) {
        return new DefineSemaphoreRequest(
                requested.parse(RequestInput.name(SemaphoreName::new, name)).permits());
    }
}
