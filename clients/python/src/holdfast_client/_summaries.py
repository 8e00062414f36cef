"""The status of a message, and the rows of the lists of queues, topics, consumers and schedules."""

from dataclasses import dataclass
from datetime import datetime
from typing import Literal

from ._values import Json


@dataclass(frozen=True)
class MessageStatus:
    state: Literal["ready", "delayed", "in-flight", "dead"]
    attempts: int
    failures: int
    reason: str | None
    """Why the message is dead."""
    failure: str | None
    """The text of the last failure."""


@dataclass(frozen=True)
class QueueSummary:
    name: str
    topic: str | None
    ready: int
    in_flight: int
    delayed: int
    dead: int
    bytes: int
    full: bool
    complete: bool
    """Whether the numbers include all shards."""


@dataclass(frozen=True)
class TopicSummary:
    name: str
    subscriptions: int
    temporary: int
    """How many of the subscriptions are temporary."""


@dataclass(frozen=True)
class QueueConsumer:
    name: str
    """`PID@HOST:SESSION` for a client library; empty for all consumers without a name."""
    waiting: int
    in_flight: int
    nodes: tuple[str, ...]


@dataclass(frozen=True)
class ScheduleStatus:
    name: str
    paused: bool
    next: tuple[datetime, ...]
    """The next three occurrences; empty while the schedule is paused."""
    sent: int
    skipped: int
    last_message_id: str | None
    last_skip_reason: str | None


def message_status(row: Json) -> MessageStatus:
    return MessageStatus(row["state"], row["attempts"], row["failures"], row.get("reason"), row.get("failure"))


def queue_summary(row: Json) -> QueueSummary:
    stats = row["stats"]
    return QueueSummary(
        name=row["queue"],
        topic=row.get("topic"),
        ready=stats["ready"],
        in_flight=stats["inFlight"],
        delayed=stats["delayed"],
        dead=stats["dead"],
        bytes=stats["bytes"],
        full=stats["full"],
        complete=not stats.get("unavailableGroups"),
    )


def schedule_status(row: Json) -> ScheduleStatus:
    return ScheduleStatus(
        name=row["schedule"],
        paused=row["paused"],
        next=tuple(map(datetime.fromisoformat, row["next"])),
        sent=row["sent"],
        skipped=sum(row["skipped"].values()),
        last_message_id=row.get("lastMessage", {}).get("id"),
        last_skip_reason=row.get("lastSkip", {}).get("reason"),
    )
