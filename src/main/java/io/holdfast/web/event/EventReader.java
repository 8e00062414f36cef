package io.holdfast.web.event;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.EventFeed;
import io.holdfast.cluster.EventFeed.EventId;
import io.holdfast.cluster.EventFeed.FeedEvent;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.Event;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemType;
import io.holdfast.web.RequestInput;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads the event feed of one Raft group for clients: maps events to their API form and filters them by name and type. */
public final class EventReader {

    public static final ProblemType COMPACTED =
            new ProblemType("events-compacted", 410, "The events are no longer retained");

    /** The value of {@code since} that starts at the oldest event that is retained. */
    static final String OLDEST = "oldest";

    /** The value of {@code until} that ends at the newest event. */
    private static final String NEWEST = "newest";

    private static final int SCANNED_AT_ONCE = 1_000;

    /** How far this node may lag behind others in learning what has been committed. */
    private static final Duration LAG_MAX = Duration.ofSeconds(1);

    private static final long POLL_MILLIS = 20;

    /** Always has milliseconds, so that times can be compared as text. */
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    /** A filter of events. */
    interface Choice {

        boolean admits(ApiEvent form);
    }

    /** One event. */
    @Schema(name = "Event")
    record EventView(
            @Schema(description = "The event id; pass it as `since` to resume after this event")
            String id,

            @Schema(description = "The type of the event") String type,

            @Schema(description = "The name of the resource")
            String name,

            @Schema(description = "Cluster time, in milliseconds")
            long atMillis,

            @Schema(
                    format = "date-time",
                    description = "The leader's wall clock when it logged the change; the same on every node. Omitted"
                            + " for changes below feature level 11")
            @JsonInclude(JsonInclude.Include.NON_NULL)
            @Nullable
            String time,

            @JsonAnyGetter @Schema(hidden = true) Map<String, Object> fields) {

        /** The same event in a feed that merges several groups. */
        EventView in(String group, String otherId) {
            var more = new LinkedHashMap<String, Object>();
            more.put("group", group);
            more.putAll(fields);
            return new EventView(otherId, type, name, atMillis, time, more);
        }
    }

    /** A page of events, and the id after which to continue. */
    @Schema(name = "Events")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record EventsView(
            List<EventView> events,

            @Schema(description = "The position reached in the feed; pass it as `since` to continue")
            String last,

            @Schema(
                    description = "The current cluster time; subtract `atMillis` to get an event's age. Present only in"
                            + " coordination group feeds")
            @Nullable
            Long nowMillis,

            @Schema(
                    description =
                            "Only with `until`: the next older event that matches; pass it as `until` to continue")
            @Nullable
            String earlier,

            @Schema(
                    description = "Only with `until`, and without `earlier`: whether the feed had older events that"
                            + " this node no longer retains")
            @Nullable
            Boolean truncated) {}

    /**
     * A page of events.
     *
     * @param last the last event that was read, whether it matched the filter or not
     */
    record Page(List<EventView> events, EventId last) {}

    private final CoordinationGroup coordinationGroup;
    private final String group;
    private final Supplier<EventFeed> feed;
    private final List<EventMapping> forms;
    private final Set<String> types = new TreeSet<>();

    EventReader(CoordinationGroup coordinationGroup, List<EventMapping> forms) {
        this(coordinationGroup, CoordinationGroup.GROUP, coordinationGroup::events, forms);
    }

    private EventReader(
            CoordinationGroup coordinationGroup, String group, Supplier<EventFeed> feed, List<EventMapping> forms) {
        this.coordinationGroup = coordinationGroup;
        this.group = group;
        this.feed = feed;
        this.forms = forms;
        forms.forEach(form -> types.addAll(form.types()));
    }

    /** A reader for the events of a data group, with the same mappings. */
    EventReader of(String dataGroup, Supplier<EventFeed> events) {
        return new EventReader(coordinationGroup, dataGroup, events, forms);
    }

    /**
     * Parses a list of types.
     *
     * @param list separated by commas; empty or null for all, which is an empty set
     * @throws ProblemException if there are no events of one of them
     */
    Set<String> types(@Nullable String list) {
        var chosen = new LinkedHashSet<String>();
        for (var part : (list == null ? "" : list).split(",", -1)) {
            var type = part.strip();
            if (!type.isEmpty() && !types.contains(type)) {
                throw ProblemException.badRequest("there are no events of type " + RequestInput.quoted(type)
                        + "; there are " + String.join(", ", types));
            }
            if (!type.isEmpty()) {
                chosen.add(type);
            }
        }
        return chosen;
    }

    EventFeed feed() {
        return feed.get();
    }

    /** Cluster time now; null for a data group, whose clock only its members know. */
    @Nullable
    Long nowMillis() {
        return group.equals(CoordinationGroup.GROUP) ? coordinationGroup.nowMillis() : null;
    }

    /**
     * Parses the start position: the id of an event, {@code oldest}, or now if the text is empty.
     *
     * @throws ProblemException if the id is not valid, or newer than all events of this cluster
     */
    EventId since(@Nullable String text) {
        if (text == null || text.isEmpty()) {
            return feed().last();
        }
        if (text.equals(OLDEST)) {
            return feed().floor();
        }
        var since = EventId.parse(text);
        if (since == null) {
            throw ProblemException.badRequest(
                    "\"since\" must be an event id or oldest, not " + RequestInput.quoted(text));
        }
        if (isUnknown(since)) {
            throw new ProblemException(unknownEvent(text, feed().last().toString()));
        }
        return since;
    }

    /**
     * Whether the id belongs to a log entry later than any committed one, as when the cluster has replaced an earlier one.
     * Waits up to {@link #LAG_MAX}, because another node may have reported the event before this one has it.
     */
    private boolean isUnknown(EventId event) {
        long end = System.nanoTime() + LAG_MAX.toNanos();
        while (!feed().isClosed() && event.compareTo(feed().last()) > 0 && event.index() > committed()) {
            if (System.nanoTime() - end >= 0) {
                if (isCatchingUp()) {
                    throw new NoLeaderException("this node has not caught up with " + group
                            + ", and cannot tell whether that event exists");
                }
                return true;
            }
            feed().await(event, Duration.ofMillis(POLL_MILLIS));
        }
        return false;
    }

    private boolean isCatchingUp() {
        return coordinationGroup.view().groups().stream()
                .anyMatch(view -> view.group().equals(group) && view.leader() == null);
    }

    private long committed() {
        return coordinationGroup.view().groups().stream()
                .filter(view -> view.group().equals(group))
                .mapToLong(view -> Math.max(view.commitIndex(), view.appliedIndex()))
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    /** The next events that match the filter; waits until the timeout if there are none yet. */
    Page next(EventId since, Choice choice, int max, Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        var position = since;
        while (true) {
            var page = read(position, choice, max);
            position = page.last();
            long left = end - System.nanoTime();
            if (!page.events().isEmpty() || left <= 0 || feed().isClosed()) {
                return page;
            }
            feed().await(position, Duration.ofNanos(left));
        }
    }

    private Page read(EventId since, Choice choice, int max) {
        var chosen = new ArrayList<EventView>();
        var position = since;
        while (chosen.size() < max) {
            var batch = feed().after(position, SCANNED_AT_ONCE);
            if (batch == null) {
                throw new ProblemException(compacted(feed().floor().toString()));
            }
            for (var one : batch) {
                position = one.id();
                var form = form(one.event());
                if (form != null && choice.admits(form)) {
                    chosen.add(view(one, form));
                    if (chosen.size() == max) {
                        break;
                    }
                }
            }
            if (batch.size() < SCANNED_AT_ONCE) {
                break;
            }
        }
        return new Page(chosen, position);
    }

    /**
     * The newest events that match the filter, oldest first, as far as they are retained.
     *
     * @param until the id of the last event to consider, or {@code newest}
     * @throws ProblemException if the id is not valid
     */
    EventsView history(String until, Choice choice, int max) {
        var end = until.equals(NEWEST) ? feed().last() : EventId.parse(until);
        if (end == null) {
            throw ProblemException.badRequest(
                    "\"until\" must be an event id or newest, not " + RequestInput.quoted(until));
        }
        var last = Collections.min(List.of(end, feed().last()));
        var chosen = new ArrayList<EventView>();
        var window = feed().upTo(last, SCANNED_AT_ONCE);
        while (!window.events().isEmpty()) {
            for (var one : window.events().reversed()) {
                var form = form(one.event());
                if (form == null || !choice.admits(form)) {
                    continue;
                }
                if (chosen.size() == max) {
                    return new EventsView(
                            chosen.reversed(),
                            last.toString(),
                            nowMillis(),
                            one.id().toString(),
                            null);
                }
                chosen.add(view(one, form));
            }
            window = feed().upTo(window.floor(), SCANNED_AT_ONCE);
        }
        return new EventsView(
                chosen.reversed(),
                last.toString(),
                nowMillis(),
                null,
                !window.floor().equals(EventId.START));
    }

    /** The event as the API shows it; null if it is not public. */
    @Nullable
    ApiEvent form(Event event) {
        if (event instanceof CopiedEvent copied) {
            return copied.form();
        }
        for (var one : forms) {
            var form = one.of(event);
            if (form != null) {
                return form;
            }
        }
        return null;
    }

    private static EventView view(FeedEvent event, ApiEvent form) {
        var time = event.wallMillis() == 0 ? null : TIME.format(Instant.ofEpochMilli(event.wallMillis()));
        return new EventView(event.id().toString(), form.type(), form.name(), event.millis(), time, form.fields());
    }

    /** @param last the id after which to continue */
    static Problem unknownEvent(String since, String last) {
        return Problem.of(
                        COMPACTED,
                        "there has been no event " + RequestInput.quoted(since)
                                + " yet, so the id is from an earlier"
                                + " cluster at this address; read the state again, and continue with since=" + last)
                .with("oldest", last);
    }

    static Problem compacted(String oldest) {
        return Problem.of(
                        COMPACTED,
                        "events up to " + oldest
                                + " are no longer retained here; read the state again, and continue with since="
                                + OLDEST)
                .with("oldest", oldest);
    }
}
