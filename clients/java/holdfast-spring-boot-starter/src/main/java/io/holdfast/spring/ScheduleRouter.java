package io.holdfast.spring;

import io.holdfast.client.ReceivedMessage;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.springframework.util.Assert;

/**
 * Chooses among the listener methods of one queue. Their workers compete for its messages, so without this a method would
 * run for the occurrences of another method's schedule.
 */
final class ScheduleRouter {

    private final List<ListenerEndpoint> endpoints;
    private final Predicate<String> isRunning;

    /** @param isRunning tests the ID of a listener */
    ScheduleRouter(List<ListenerEndpoint> endpoints, Predicate<String> isRunning) {
        this.endpoints = endpoints;
        this.isRunning = isRunning;
        for (var endpoint : endpoints) {
            endpoint.schedules().stream()
                    .filter(ScheduleDeclaration::isEnabled)
                    .forEach(schedule -> requireOneMethod(schedule.name()));
        }
    }

    private void requireOneMethod(String schedule) {
        var owners = ownersOf(schedule);
        Assert.state(
                haveOneMethod(owners),
                () -> "the schedule " + schedule + " is declared on "
                        + owners.stream().map(ListenerEndpoint::method).toList()
                        + ", but each occurrence runs only one method; give each method a schedule with its own name");
    }

    /**
     * Returns the method that has declared the message's schedule, or else one without schedules. Prefers the receiver.
     * Returns none if there is no such method, or if it is stopped.
     */
    Optional<ListenerEndpoint> route(ListenerEndpoint receiver, ReceivedMessage message) {
        if (haveOneMethod(endpoints)) {
            return Optional.of(receiver);
        }
        var candidates = ownersOf(message.attributes().getOrDefault(ScheduleDeclaration.ATTRIBUTE, ""));
        if (candidates.isEmpty()) {
            candidates = endpoints.stream()
                    .filter(endpoint -> endpoint.schedules().isEmpty())
                    .toList();
        }
        return candidates.contains(receiver)
                ? Optional.of(receiver)
                : candidates.stream()
                        .filter(endpoint -> isRunning.test(endpoint.id()))
                        .findFirst();
    }

    private List<ListenerEndpoint> ownersOf(String name) {
        return endpoints.stream()
                .filter(endpoint -> endpoint.schedules().stream()
                        .anyMatch(schedule -> schedule.name().equals(name)))
                .toList();
    }

    private static boolean haveOneMethod(List<ListenerEndpoint> some) {
        return some.stream()
                .allMatch(endpoint -> endpoint.method().isSameAs(some.get(0).method()));
    }
}
