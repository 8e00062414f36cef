package io.holdfast.spring;

import io.holdfast.client.ReceivedMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.springframework.util.Assert;

/**
 * Chooses among the listener methods of one queue. Their workers compete for its messages, so without this a method would
 * run for the occurrences of another method's schedule.
 */
final class ScheduleRouter {

    final WaitingMessages waiting;

    private final List<ListenerEndpoint> endpoints;
    private final Predicate<String> isRunning;
    private final Map<ListenerMethod, Semaphore> permits = new HashMap<>();

    /** @param isRunning tests the ID of a listener */
    ScheduleRouter(List<ListenerEndpoint> endpoints, Predicate<String> isRunning) {
        this.endpoints = endpoints;
        this.isRunning = isRunning;
        waiting = new WaitingMessages(endpoints.get(0).queue(), this::freeWorkers);
        for (var endpoint : endpoints) {
            permits.put(endpoint.method(), new Semaphore(endpoint.concurrency(), true));
            endpoint.schedules().stream()
                    .filter(ScheduleDeclaration::isEnabled)
                    .forEach(schedule -> requireOneMethod(schedule.name()));
        }
    }

    private void requireOneMethod(String schedule) {
        var owners = ownersOf(declaration -> declaration.name().equals(schedule));
        Assert.state(
                haveOneMethod(owners),
                () -> "the schedule " + schedule + " is declared on "
                        + owners.stream().map(ListenerEndpoint::method).toList()
                        + ", but each occurrence runs only one method; give each method a schedule with its own name");
    }

    /** Returns a running method for the message, and prefers the receiver. */
    Optional<ListenerEndpoint> route(ListenerEndpoint receiver, ReceivedMessage message) {
        var candidates = isDisabled(message) ? List.<ListenerEndpoint>of() : candidates(message);
        return candidates.contains(receiver)
                ? Optional.of(receiver)
                : candidates.stream().filter(this::isRunning).findFirst();
    }

    /** Returns whether this instance has disabled the message's schedule. Another one may still run it. */
    private boolean isDisabled(ReceivedMessage message) {
        var attributes = message.attributes();
        var name = attributes.get(ScheduleDeclaration.ATTRIBUTE);
        return ownersOf(schedule -> schedule.isEnabled() && schedule.name().equals(name))
                        .isEmpty()
                && !ownersOf(schedule -> !schedule.isEnabled()
                                && (schedule.name().equals(name) || schedule.isSourceOf(attributes)))
                        .isEmpty();
    }

    /** Returns whether the message has a listener, even one that is stopped or whose schedule is disabled. */
    boolean hasListener(ReceivedMessage message) {
        return !candidates(message).isEmpty();
    }

    boolean isRunning(ListenerEndpoint endpoint) {
        return isRunning.test(endpoint.id());
    }

    /** Returns the number of workers that run no method, and at least one. */
    private int freeWorkers() {
        int free = endpoints.stream()
                .filter(this::isRunning)
                .mapToInt(endpoint -> permits(endpoint).availablePermits())
                .sum();
        return Math.max(free, 1);
    }

    /** Returns the permits that limit a method to its concurrency, on whichever threads it runs. */
    Semaphore permits(ListenerEndpoint endpoint) {
        return Objects.requireNonNull(permits.get(endpoint.method()));
    }

    /**
     * Returns the methods that have declared the message's schedule, here or in another instance, or else those without
     * schedules. A sole method also gets other messages, except those that another method has declared.
     */
    private List<ListenerEndpoint> candidates(ReceivedMessage message) {
        var attributes = message.attributes();
        var owners = ownersOf(schedule -> schedule.name().equals(attributes.get(ScheduleDeclaration.ATTRIBUTE)));
        if (owners.isEmpty()) {
            owners = ownersOf(schedule -> schedule.isSourceOf(attributes));
        }
        if (!owners.isEmpty()) {
            return owners;
        }
        return haveOneMethod(endpoints) && !attributes.containsKey(ScheduleDeclaration.DECLARED)
                ? endpoints
                : endpoints.stream()
                        .filter(endpoint -> endpoint.schedules().isEmpty())
                        .toList();
    }

    private List<ListenerEndpoint> ownersOf(Predicate<ScheduleDeclaration> condition) {
        return endpoints.stream()
                .filter(endpoint -> endpoint.schedules().stream().anyMatch(condition))
                .toList();
    }

    private static boolean haveOneMethod(List<ListenerEndpoint> some) {
        return some.stream()
                .allMatch(endpoint -> endpoint.method().isSameAs(some.get(0).method()));
    }
}
