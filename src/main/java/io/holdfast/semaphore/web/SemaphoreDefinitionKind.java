package io.holdfast.semaphore.web;

import static io.holdfast.semaphore.SemaphorePrimitive.SEMAPHORES;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.core.Stamp;
import io.holdfast.semaphore.SemaphoreCommand.Define;
import io.holdfast.semaphore.SemaphoreMachine;
import io.holdfast.semaphore.SemaphoreName;
import io.holdfast.semaphore.SemaphoreResult.Refused;
import io.holdfast.semaphore.web.SemaphoreRequests.DefineSemaphoreRequest;
import io.holdfast.web.CatalogQuotas;
import io.holdfast.web.DefinitionKind;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Exports and validates the semaphores of a definitions file. */
@Component
final class SemaphoreDefinitionKind implements DefinitionKind<DefineSemaphoreRequest> {

    private final CoordinationGroup coordinationGroup;
    private final CatalogQuotas quotas;
    private final SemaphoreProblems problems;

    SemaphoreDefinitionKind(CoordinationGroup coordinationGroup, CatalogQuotas quotas, SemaphoreProblems problems) {
        this.quotas = quotas;
        this.problems = problems;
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
    public DryRun<DefineSemaphoreRequest> dryRun() {
        var copy = new SemaphoreMachine();
        coordinationGroup
                .read(SEMAPHORES, (semaphores, _) -> semaphores.definitions())
                .forEach(define -> copy.apply(Stamp.ZERO, define));
        return (name, requested, applies) -> {
            var semaphore = RequestInput.name(SemaphoreName::new, name);
            int permits = requested.parse(semaphore).permits();
            var command = new Define(semaphore, permits, false, applies ? quotas.forSemaphores() : null);
            if (copy.apply(Stamp.ZERO, command).result() instanceof Refused(var reason)) {
                throw new ProblemException(problems.refused(semaphore, reason));
            }
            return new DefineSemaphoreRequest(permits);
        };
    }
}
