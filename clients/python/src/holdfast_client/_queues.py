"""Queues and topics."""

import asyncio
import random
import uuid
from collections.abc import Awaitable, Callable, Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import timedelta
from time import monotonic
from typing import Literal, NotRequired, TypeAlias, TypedDict, Unpack

from ._callbacks import as_listener, on_current_loop
from ._context import FAREWELL_SECONDS, Context
from ._delivery import Message
from ._errors import BatchError, HoldfastError, OutcomeUnknownError, UnavailableError, from_problem
from ._grants import GrantState, fence
from ._outgoing import SendOptions, as_item, as_items, as_query, batches, message_options
from ._runtime import Opening, log, spawn
from ._session import RETRY_SECONDS, Session
from ._signals import in_main_task, sigterm_event
from ._tracing import trace_headers
from ._transport import TRANSIENT, Request, Route
from ._values import Duration, Json, members, seconds_or_unlimited, segment
from ._worker import AsyncWorker, Source, run_until, shut_down, start_worker

_TARGET_LENGTH_MAX = 2048
"""A node accepts 8 KiB of headers, which include the URL and a token."""

_PURGE_SECONDS = 5
"""How long a node may work on one request of a purge."""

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
    rate: Rate
    group_rate: Rate
    topic: str
    match: list[str]
    when_full: Literal["reject", "skip"]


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
        """Creates the queue unless it exists, and returns whether it did. With `topic`, it is a subscription."""
        return await self._context.create(self._path, members(**settings))

    async def define(self, **settings: Unpack[QueueSettings]) -> None:
        """Creates the queue or replaces all its settings."""
        await self._context.json(Request("PUT", self._path, members(**settings)))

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
        self, handler: AsyncHandler, *, concurrency: int = 1, handler_timeout: Duration | None = None
    ) -> Opening[AsyncWorker]:
        """Handles messages in the background. Each is acknowledged if the handler returns, and fails if it raises."""
        source = Source(self._name, self._path)
        return Opening(start_worker(self._context, source, on_current_loop(handler), concurrency, handler_timeout))

    async def consume(
        self,
        handler: AsyncHandler,
        *,
        concurrency: int = 1,
        handler_timeout: Duration | None = None,
        shutdown_timeout: Duration | None = None,
    ) -> None:
        """Runs a worker until SIGTERM, cancellation or the closing of the client, and lets its handlers finish."""
        timeout = seconds_or_unlimited("shutdown_timeout", shutdown_timeout)
        with sigterm_event(None if in_main_task() else asyncio.get_running_loop()) as stop:
            worker = await self.worker(handler, concurrency=concurrency, handler_timeout=handler_timeout)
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
        )

    async def cancel(self, message_id: str) -> bool:
        """Deletes a message, and returns whether it existed. Fails with `message-in-flight` while it is handled."""
        request = Request("DELETE", f"{self._path}/messages/{segment(message_id)}", accept=("message-unknown",))
        return "code" not in await self._context.json(request)

    async def purge(
        self,
        *,
        states: Sequence[Literal["ready", "in-flight", "delayed", "dead"]] | None = None,
        older_than: Duration | None = None,
    ) -> int:
        """Deletes messages, by default all that are not in flight, and returns their number."""
        if states is not None and (isinstance(states, str) or not (states := list(states))):
            raise ValueError(f"states must be a list of at least one state, such as ['dead'], not {states!r}")
        body, purged = members(states=states, older_than=older_than), 0
        while True:
            step = await self._context.json(Request("POST", f"{self._path}/purge", body, wait=_PURGE_SECONDS))
            purged += int(step["purged"])
            if not step["more"]:
                return purged
            body = body | {"upTo": step["upTo"]}

    async def redrive(
        self, *, group: str | None = None, reason: str | None = None, per_second: int | None = None
    ) -> int:
        """Makes dead letters ready again, and returns their number. If the call is abandoned, the redrive continues."""
        path, body = f"{self._path}/redrive", members(group=group, reason=reason, per_second=per_second)
        started = await self._context.json(Request("POST", path, body))
        while True:
            try:
                progress = await self._context.json(Request("GET", path, query={"task": started["task"]}))
            except UnavailableError as error:
                message = f"the redrive has started, but its progress is unknown: {error}"
                raise OutcomeUnknownError(message, "outcome-unknown") from error
            if progress["state"] != "RUNNING":
                return int(progress["redriven"])
            await asyncio.sleep(RETRY_SECONDS)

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
        guard: GrantState | None = None,
        **options: Unpack[SendOptions],
    ) -> int:
        """Sends to all matching queues or none, and returns their number. Unless `optional`, needs a subscription."""
        message = message_options({"subject": subject, **options})
        return int((await self._send(body, guard, message, members(optional=optional)))["queues"])

    def subscribe(
        self,
        handler: AsyncHandler,
        *,
        match: str | Sequence[str] = "#",
        concurrency: int = 1,
        handler_timeout: Duration | None = None,
        on_gap: Callable[[], object] | None = None,
    ) -> Opening[AsyncWorker]:
        """Starts a worker on a temporary queue. If the queue is lost, subscribes again and calls `on_gap`."""
        settings = {"topic": self._name, "match": [match] if isinstance(match, str) else list(match)}
        source = _TemporaryQueue(self._context, self._name, settings, as_listener(on_gap) if on_gap else None)
        return Opening(start_worker(self._context, source, on_current_loop(handler), concurrency, handler_timeout))


class _TemporaryQueue(Source):
    def __init__(self, context: Context, topic: str, settings: Json, on_gap: Callable[[], object] | None) -> None:
        super().__init__(topic, "")
        self._context, self._settings, self._on_gap = context, settings, on_gap
        self._session: Session | None = None
        self._exists = self._existed = False
        self._turn = asyncio.Lock()

    async def prepare(self) -> None:
        async with self._turn:
            session = await self._context.process.session()
            if session is not self._session:
                self._session, self._exists = session, False
                self.path = f"queues/{segment(self.name)}.tmp-{uuid.uuid4().hex[:16]}"
            if self._exists:
                return
            queue = await session.send(Request("PUT", self.path, {**self._settings, "session": session.id}))
            if queue.get("pendingShards"):
                raise UnavailableError(f"the data group of the topic {self.name} is unavailable", "unavailable")
            if self._existed:
                log.warning("subscribed to %s again; messages may have been missed", self.name)
                if self._on_gap:
                    self._on_gap()
            self._exists = self._existed = True

    def on_missing(self) -> None:
        self._exists = False

    async def dispose(self) -> None:
        if self._session:
            await asyncio.wait([spawn(self._delete(self._session))], timeout=FAREWELL_SECONDS)

    async def _delete(self, session: Session) -> None:
        with suppress(HoldfastError):
            await session.deliver(Request("DELETE", self.path))
