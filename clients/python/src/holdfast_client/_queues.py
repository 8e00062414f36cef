"""Queues and topics."""

import asyncio
import random
import uuid
from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import timedelta
from time import monotonic
from typing import Literal, NotRequired, TypeAlias, TypedDict, Unpack
from zoneinfo import ZoneInfo

from ._callbacks import as_listener, on_current_loop
from ._context import Context, log_warnings
from ._delivery import Message
from ._errors import BatchError, HoldfastError, OutcomeUnknownError, UnavailableError, from_problem
from ._filters import checking_filters
from ._grants import GrantState, fence
from ._outgoing import SendOptions, as_item, as_items, as_query, batches, message_options
from ._runtime import Opening, log
from ._session import RETRY_SECONDS, Session
from ._signals import in_main_task, sigterm_event
from ._summaries import MessageStatus, QueueConsumer, ScheduleStatus, message_status, schedule_status
from ._tracing import trace_headers
from ._transport import TRANSIENT, Request, Route
from ._values import Duration, Json, as_text, members, merge_patch, seconds_or_unlimited, segment
from ._worker import AsyncWorker, Source, run_until, shut_down, start_worker

_TARGET_LENGTH_MAX = 2048
"""A node accepts 8 KiB of headers, which include the URL and a token."""

_PURGE_SECONDS = 5
"""How long a node may work on one request of a purge."""

_SKIP_REPORT_SECONDS = 5
"""A subscription that stays full must not make its listener reload the state for each message."""

AsyncHandler: TypeAlias = Callable[[Message], Awaitable[object]]


class Rate(TypedDict):
    count: int
    per: Duration
    burst: NotRequired[int]


class QueueSettings(TypedDict, total=False):
    shards: int | Literal["auto"]
    visibility: Duration
    failures_max: int
    attempts_max: int
    backoff: Duration
    backoff_max: Duration
    on_failure: Literal["block", "skip", "bury-group"]
    ttl: Duration
    on_expiry: Literal["drop", "bury"]
    keep_dead: Duration
    deduplication: Duration
    deduplication_mode: Literal["window", "pending"]
    messages_max: int
    bytes_max: int
    in_flight_max: int
    group_concurrency: int
    group_messages_max: int
    rate: Rate
    group_rate: Rate
    topic: str
    match: list[str]
    when_full: Literal["reject", "skip"]


class ScheduleSettings(TypedDict, total=False):
    """The times of a schedule, which has either `cron` or `every`."""

    cron: str
    every: Duration
    zone: str | ZoneInfo
    overlap: Literal["skip", "allow"]
    catch_up: Duration
    paused: bool


class ScheduleOptions(ScheduleSettings, total=False):
    """The settings of a schedule, and the options of its message."""

    group: str
    priority: int
    delay: Duration
    ttl: Duration
    attributes: Mapping[str, str]


@dataclass(frozen=True)
class QueueStats:
    """The numbers of a queue's messages. They exclude the shards in `unavailable_shards`."""

    ready: int
    in_flight: int
    delayed: int
    dead: int
    bytes: int
    runnable: int | None
    """How many messages workers could process at once, if that is known."""
    oldest_ready: timedelta
    unavailable_shards: tuple[int, ...]
    oldest_blocked: timedelta = timedelta()
    """The longest wait of a message whose group is held back, for example by its rate."""


class _Destination:
    def __init__(self, context: Context, collection: str, name: str) -> None:
        self._context, self._name, self._path, self._route = context, name, f"{collection}/{segment(name)}", Route()

    def _request(self, resource: str, body: object, guard: GrantState | None, query: Json) -> Request:
        headers = fence(guard) | trace_headers()
        return Request("POST", f"{self._path}/{resource}", body, query=query, headers=headers, route=self._route)

    async def _send(self, body: object, guard: GrantState | None, options: Json, query: Json) -> Json:
        content = self._context.encode(body)
        request = self._request("messages", content, guard, query | as_query(options))
        # Only a single send unpacks a structured CloudEvent.
        if len(request.target) <= _TARGET_LENGTH_MAX or content.content_type.startswith("application/cloudevents"):
            return await self._context.json(request)
        request = self._request("messages/batch", {"messages": [as_item(content, options)]}, guard, query)
        [outcome] = await self._send_batch(request, 1)
        if isinstance(outcome, HoldfastError):
            raise outcome
        return outcome

    async def _send_batch(self, request: Request, size: int) -> list[Json | HoldfastError]:
        definite: dict[int, Json | HoldfastError] = {}
        failure: HoldfastError = UnavailableError("the message's shard is unavailable", "unavailable")
        while len(definite) < size and (not request.sent or monotonic() < request.sent + self._context.config.timeout):
            try:
                rows = (await self._context.json(request))["messages"]
            except HoldfastError as error:
                failure = error
                break
            for index, row in enumerate(rows):
                if row["status"] not in TRANSIENT:
                    definite[index] = row if row["status"] < 300 else from_problem(row["status"], row)
                elif row["status"] != 503:
                    request.uncertain = True
            if len(definite) < size:
                await asyncio.sleep(random.uniform(0.1, 0.3))
        if request.uncertain:
            failure = OutcomeUnknownError(f"the message may have been accepted: {failure}", "outcome-unknown")
        return [definite.get(index, failure) for index in range(size)]


class AsyncQueue(_Destination):
    def __init__(self, context: Context, name: str) -> None:
        super().__init__(context, "queues", name)

    async def create(self, **settings: Unpack[QueueSettings]) -> bool:
        """Creates the queue unless it exists, and returns whether it did. With `topic`, it is a subscription.

        An existing queue gets the missing patterns, and is refused if it could lose or reorder messages that this one
        would not.
        """
        return await self._context.create(self._path, members(**settings))

    async def define(self, **settings: Unpack[QueueSettings]) -> None:
        """Creates the queue or replaces all its settings."""
        await self._context.define(Request("PUT", self._path, members(**settings)))

    async def update(self, /, **changes: object) -> None:
        """Changes the given `QueueSettings`, and keeps the others. `None` restores a default."""
        await self._context.define(Request("PATCH", self._path, merge_patch(changes)))

    async def send(self, body: object, *, guard: GrantState | None = None, **options: Unpack[SendOptions]) -> str:
        """Sends `bytes`, a `str`, a `Content` or anything else as JSON, and returns the message's id."""
        return str((await self._send(body, guard, message_options(options), {}))["id"])

    async def send_all(self, messages: Iterable[object], *, guard: GrantState | None = None) -> list[str]:
        """Sends bodies or `Outgoing` messages in batches. Raises `BatchError` after the first batch with a failure."""
        return await self._send_items(as_items(messages, self._context.config.serializer), guard)

    async def _send_items(self, items: list[Json], guard: GrantState | None) -> list[str]:
        results: list[str | HoldfastError] = []
        for batch in batches(items):
            request = self._request("messages/batch", {"messages": batch}, guard, {})
            outcomes = await self._send_batch(request, len(batch))
            results += [each if isinstance(each, HoldfastError) else each["id"] for each in outcomes]
            if cause := next((each for each in outcomes if isinstance(each, HoldfastError)), None):
                error = BatchError(f"not all messages were accepted: {cause}", cause.code, cause.status)
                skipped = HoldfastError("not sent, because an earlier message failed", "not-sent")
                error.results = results + [skipped] * (len(items) - len(results))
                raise error from cause
        return [str(result) for result in results]

    def worker(
        self, handler: AsyncHandler, *, concurrency: int = 1, prefetch: int = 0, handler_timeout: Duration | None = None
    ) -> Opening[AsyncWorker]:
        """Handles messages in the background. Each is acknowledged if the handler returns, and fails if it raises.

        Up to `prefetch` further messages are received in advance, and wait for a free handler.
        """
        source = Source(self._name, self._path)
        return Opening(
            start_worker(self._context, source, on_current_loop(handler), concurrency, prefetch, handler_timeout)
        )

    async def consume(
        self,
        handler: AsyncHandler,
        *,
        concurrency: int = 1,
        prefetch: int = 0,
        handler_timeout: Duration | None = None,
        shutdown_timeout: Duration | None = None,
    ) -> None:
        """Runs a worker until SIGTERM, cancellation or the closing of the client, and lets its handlers finish."""
        timeout = seconds_or_unlimited("shutdown_timeout", shutdown_timeout)
        with sigterm_event(None if in_main_task() else asyncio.get_running_loop()) as stop:
            worker = await self.worker(
                handler, concurrency=concurrency, prefetch=prefetch, handler_timeout=handler_timeout
            )
            try:
                await run_until(worker, stop)
            finally:
                await shut_down(worker, timeout)

    async def stats(self) -> QueueStats:
        stats = await self._context.json(Request("GET", f"{self._path}/stats"))
        return QueueStats(
            ready=stats["ready"],
            in_flight=stats["inFlight"],
            delayed=stats["delayed"],
            dead=stats["dead"],
            bytes=stats["bytes"],
            runnable=stats.get("runnable"),
            oldest_ready=timedelta(milliseconds=stats["oldestReadyMillis"]),
            unavailable_shards=tuple(stats["unavailable"]),
            oldest_blocked=timedelta(milliseconds=stats["oldestBlockedMillis"]),
        )

    async def peek(self, message_id: str) -> MessageStatus | None:
        """Returns the state of a message without receiving it, or None if the queue exists and has no such message."""
        path = f"{self._path}/messages/{segment(message_id)}"
        row = await self._context.json(Request("GET", path, accept=("message-unknown",)))
        return None if "code" in row else message_status(row)

    async def cancel(self, message_id: str) -> bool:
        """Deletes a message, and returns whether it existed. Fails with `message-in-flight` while it is handled."""
        request = Request("DELETE", f"{self._path}/messages/{segment(message_id)}", accept=("message-unknown",))
        return "code" not in await self._context.json(request)

    @checking_filters
    async def purge(
        self,
        *,
        states: Sequence[Literal["ready", "in-flight", "delayed", "dead"]] | None = None,
        older_than: Duration | None = None,
    ) -> int:
        """Deletes messages, by default all that are not in flight, and returns their number."""
        return await self._purge(states, older_than, None)

    @checking_filters
    async def purge_group(
        self,
        group: str,
        *,
        states: Sequence[Literal["ready", "in-flight", "delayed", "dead"]] | None = None,
        older_than: Duration | None = None,
    ) -> int:
        """Like `purge`, for the messages of one group."""
        return await self._purge(states, older_than, as_text("group", group))

    async def _purge(self, states: Sequence[str] | None, older_than: Duration | None, group: str | None) -> int:
        if states is not None and (isinstance(states, str) or not (states := list(states))):
            raise ValueError(f"states must be a list of at least one state, such as ['dead'], not {states!r}")
        body, purged = members(states=states, older_than=older_than, group=group), 0
        while True:
            step = await self._context.json(Request("POST", f"{self._path}/purge", body, wait=_PURGE_SECONDS))
            purged += int(step["purged"])
            if not step["more"]:
                return purged
            body = body | {"upTo": step["upTo"]}

    @checking_filters
    async def redrive(
        self,
        *,
        group: str | None = None,
        reason: str | None = None,
        per_second: int | None = None,
        ids: Sequence[str] | None = None,
    ) -> int:
        """Makes dead letters ready again, and returns their number. If the call is abandoned, the redrive continues."""
        path, body = f"{self._path}/redrive", members(group=group, reason=reason, per_second=per_second, ids=ids)
        started = await self._context.json(Request("POST", path, body))
        if ids is not None:
            return int(started["redriven"])
        while True:
            try:
                progress = await self._context.json(Request("GET", path, query={"task": started["task"]}))
            except UnavailableError as error:
                message = f"the redrive has started, but its progress is unknown: {error}"
                raise OutcomeUnknownError(message, "outcome-unknown") from error
            if progress["state"] != "RUNNING":
                return int(progress["redriven"])
            await asyncio.sleep(RETRY_SECONDS)

    async def deliver_now(self, message_id: str) -> None:
        """Ends the delay or backoff of a message."""
        await self._context.json(Request("PATCH", f"{self._path}/messages/{segment(message_id)}", {"delay": "0s"}))

    async def pause_group(
        self, group: str, *, send: bool | None = None, receive: bool | None = None, duration: Duration | None = None
    ) -> None:
        """Pauses sending to one message group and receiving from it. A direction that is False is resumed.

        In a subscription, the default is to pause only receiving.
        """
        if send is not None or receive is not None:
            send, receive = (True if each is None else each for each in (send, receive))
        body = members(group=as_text("group", group), send=send, receive=receive, **{"for": duration})
        await self._context.json(Request("POST", f"{self._path}/pause", body))

    async def resume_group(self, group: str) -> None:
        await self._context.json(Request("POST", f"{self._path}/resume", {"group": as_text("group", group)}))

    async def consumers(self) -> list[QueueConsumer]:
        """Returns the consumers on all nodes. If a node or shard is missing from the result, logs a warning."""
        rows = await self._context.rows(f"{self._path}/consumers")
        return [QueueConsumer(row["consumer"], row["waiting"], row["inFlight"], tuple(row["nodes"])) for row in rows]

    async def schedule(self, name: str, body: object, **options: Unpack[ScheduleOptions]) -> ScheduleStatus:
        """Creates or replaces a schedule, which sends the body once per occurrence. A repetition changes nothing."""
        return schedule_status(await self._context.json(self._schedule_request(name, body, options)))

    def _schedule_request(self, name: str, body: object, options: ScheduleOptions) -> Request:
        if unknown := options.keys() - ScheduleOptions.__optional_keys__:
            raise TypeError(f"unknown option {min(unknown)}; use {', '.join(ScheduleOptions.__annotations__)}")
        rest = dict(options)
        settings = members(**{key: rest.pop(key, None) for key in ScheduleSettings.__annotations__})
        if "zone" in settings:
            settings["zone"] = as_text("zone", settings["zone"])
        settings["message"] = as_item(self._context.encode(body), message_options(rest))
        return Request("PUT", self._schedule_path(name), settings)

    async def schedules(self) -> list[ScheduleStatus]:
        return [schedule_status(row) for row in await self._context.rows(f"{self._path}/schedules")]

    async def pause_schedule(self, name: str) -> None:
        await self._context.json(Request("POST", f"{self._schedule_path(name)}/pause"))

    async def resume_schedule(self, name: str) -> None:
        """Resumes a schedule. The occurrences during its pause are not sent."""
        await self._context.json(Request("POST", f"{self._schedule_path(name)}/resume"))

    async def run_schedule(self, name: str) -> str:
        """Sends the message of a schedule now, and returns its id. Can fail with `schedule-overlap`."""
        return str((await self._context.json(Request("POST", f"{self._schedule_path(name)}/run")))["id"])

    async def unschedule(self, name: str) -> bool:
        """Deletes a schedule, and returns whether it existed. The messages that it has sent remain."""
        request = Request("DELETE", self._schedule_path(name), accept=("schedule-unknown",))
        return "code" not in await self._context.json(request)

    def _schedule_path(self, name: str) -> str:
        return f"{self._path}/schedules/{segment(name)}"

    async def delete(self) -> bool:
        """Deletes the queue with all its messages, and returns whether it existed."""
        return "code" not in await self._context.json(Request("DELETE", self._path, accept=("queue-unknown",)))


class AsyncTopic(_Destination):
    def __init__(self, context: Context, name: str) -> None:
        super().__init__(context, "topics", name)

    async def publish(
        self,
        body: object,
        *,
        subject: str | None = None,
        optional: bool = False,
        mandatory: bool = False,
        guard: GrantState | None = None,
        **options: Unpack[SendOptions],
    ) -> int:
        """Sends to all matching queues or none, and returns their number. Unless `optional`, needs a subscription.

        If `mandatory`, fails with `subject-unmatched` when no subscription matches.
        """
        message = message_options({"subject": subject, **options})
        query = members(optional=optional, mandatory=mandatory)
        return int((await self._send(body, guard, message, query))["queues"])

    def subscribe(
        self,
        handler: AsyncHandler,
        *,
        match: str | Sequence[str] = "#",
        concurrency: int = 1,
        prefetch: int = 0,
        handler_timeout: Duration | None = None,
        on_gap: Callable[[], object] | None = None,
    ) -> Opening[AsyncWorker]:
        """Starts a worker on a temporary queue. Calls `on_gap` if that has skipped messages, or was lost."""
        settings = {"topic": self._name, "match": [match] if isinstance(match, str) else list(match)}
        source = _TemporaryQueue(self._context, self._name, settings, as_listener(on_gap) if on_gap else None)
        return Opening(
            start_worker(self._context, source, on_current_loop(handler), concurrency, prefetch, handler_timeout)
        )


class _TemporaryQueue(Source):
    def __init__(self, context: Context, topic: str, settings: Json, on_gap: Callable[[], object] | None) -> None:
        super().__init__(topic, "")
        self._context, self._settings, self._on_gap = context, settings, on_gap
        self._session: Session | None = None
        self._exists = self._existed = False
        self._skipped = self._reported_skipped = ""
        self._next_skip_report = 0.0
        self._turn = asyncio.Lock()

    async def prepare(self) -> None:
        async with self._turn:
            session = await self._context.process.session()
            if session is not self._session:
                self._session, self._exists = session, False
                self.path = f"queues/{segment(self.name)}.tmp-{uuid.uuid4().hex[:16]}"
            if not self._exists:
                await self._create(session)
            if self._skipped != self._reported_skipped and monotonic() >= self._next_skip_report:
                self._reported_skipped, self._next_skip_report = self._skipped, monotonic() + _SKIP_REPORT_SECONDS
                self._report_gap("has skipped messages, because it was full or paused")

    async def _create(self, session: Session) -> None:
        queue = await session.send(Request("PUT", self.path, {**self._settings, "session": session.id}))
        log_warnings(self.path, queue)
        if queue.get("pendingShards"):
            raise UnavailableError(f"the data group of the topic {self.name} is unavailable", "unavailable")
        if self._existed:
            self._report_gap("was renewed; messages may have been missed")
        self._exists = self._existed = True
        self._skipped = self._reported_skipped = ""

    def _report_gap(self, event: str) -> None:
        log.warning("the subscription to %s %s", self.name, event)
        if self._on_gap:
            self._on_gap()

    def on_skipped(self, count: str) -> None:
        self._skipped = count

    def on_missing(self) -> None:
        self._exists = False

    async def dispose(self) -> None:
        if self._session:
            with suppress(HoldfastError):
                await self._session.deliver(Request("DELETE", self.path))
