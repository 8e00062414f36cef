"""Clients of a Holdfast cluster: `Holdfast` blocks, and `AsyncHoldfast` is for asyncio."""

from ._blocking import (
    Cache,
    Candidacy,
    Election,
    Group,
    Hold,
    Holdfast,
    Leadership,
    Membership,
    Queue,
    Semaphore,
    Topic,
    Worker,
)
from ._cache import AsyncCache, CacheSettings
from ._client import AsyncHoldfast
from ._config import ClientOptions
from ._coordination import AsyncCandidacy, AsyncElection, AsyncGroup, AsyncMembership, AsyncSemaphore, Leader, Member
from ._delivery import Message
from ._entries import Entry
from ._errors import (
    BatchError,
    BusyError,
    ClosedError,
    ConfigurationError,
    GrantLostError,
    HoldfastError,
    NotAllowedError,
    OutcomeUnknownError,
    RetryLaterError,
    UnavailableError,
    UnprocessableError,
)
from ._grants import AsyncHold, AsyncLeadership
from ._outgoing import Outgoing
from ._queues import AsyncQueue, AsyncTopic, QueueSettings, QueueStats, ScheduleOptions
from ._summaries import MessageStatus, QueueConsumer, QueueSummary, ScheduleStatus, TopicSummary
from ._values import Content, Duration, Serializer
from ._worker import AsyncWorker

__all__ = [
    "AsyncCache",
    "AsyncCandidacy",
    "AsyncElection",
    "AsyncGroup",
    "AsyncHold",
    "AsyncHoldfast",
    "AsyncLeadership",
    "AsyncMembership",
    "AsyncQueue",
    "AsyncSemaphore",
    "AsyncTopic",
    "AsyncWorker",
    "BatchError",
    "BusyError",
    "Cache",
    "CacheSettings",
    "Candidacy",
    "ClientOptions",
    "ClosedError",
    "ConfigurationError",
    "Content",
    "Duration",
    "Election",
    "Entry",
    "GrantLostError",
    "Group",
    "Hold",
    "Holdfast",
    "HoldfastError",
    "Leader",
    "Leadership",
    "Member",
    "Membership",
    "Message",
    "MessageStatus",
    "NotAllowedError",
    "OutcomeUnknownError",
    "Outgoing",
    "Queue",
    "QueueConsumer",
    "QueueSettings",
    "QueueStats",
    "QueueSummary",
    "RetryLaterError",
    "ScheduleOptions",
    "ScheduleStatus",
    "Semaphore",
    "Serializer",
    "Topic",
    "TopicSummary",
    "UnavailableError",
    "UnprocessableError",
    "Worker",
]
