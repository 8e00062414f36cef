"""Queues and topics."""

import asyncio
import base64
import random
import uuid
from collections.abc import Awaitable, Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from time import monotonic
from typing import Literal, NotRequired, TypeAlias, TypedDict, Unpack

from ._context import FAREWELL_SECONDS, Context
from ._errors import BatchError, HoldfastError, OutcomeUnknownError, UnavailableError, from_problem
from ._grants import GrantState, fence
from ._runtime import Opening, as_listener, log, on_current_loop, spawn
from ._session import Session
from ._transport import TRANSIENT, Request, Route
from ._values import Duration, Json, encode, members, segment
from ._worker import BATCH_MAX, AsyncWorker, Message, Source, run_until, sigterm_event, start_worker

_BATCH_BYTES = 512 * 1024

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


class SendOptions(TypedDict, total=False):
    group: str | None
    deduplication_id: str | None
    priority: int | None
    delay: Duration | None
    ttl: Duration | None
    attributes: Mapping[str, str] | None


class Outgoing:
    """A message of a batch, with its own options."""

    def __init__(self, body: object, **options: Unpack[SendOptions]) -> None:
        content = encode(body)
        self._item = members(
            base64=base64.b64encode(content.data).decode(), content_type=content.content_type, **options
        )


class _Destination:
    def __init__(self, context: Context, path: str) -> None:
        self._context, self._path, self._route = context, path, Route()

    async def _send(self, body: object, guard: GrantState | None, query: Json) -> Json:
        attributes = query.pop("attributes", {})
        query |= {f"attribute.{name}": value for name, value in attributes.items()}
        path = f"{self._path}/messages"
        return await self._context.json(
            Request("POST", path, encode(body), query=query, headers=fence(guard), route=self._route)
        )


class AsyncQueue(_Destination):
    def __init__(self, context: Context, name: str) -> None:
        super().__init__(context, f"queues/{segment(name)}")

    async def create(self, **settings: Unpack[QueueSettings]) -> bool:
        """Creates the queue unless it exists, and returns whether it did. With `topic`, it is a subscription."""
        return await self._context.create(self._path, members(**settings))

    async def define(self, **settings: Unpack[QueueSettings]) -> None:
        """Creates the queue or replaces all its settings."""
        await self._context.json(Request("PUT", self._path, members(**settings)))

    async def send(self, body: object, *, guard: GrantState | None = None, **options: Unpack[SendOptions]) -> str:
        """Sends `bytes`, a `str`, a `Content` or anything else as JSON, and returns the message's id."""
        return str((await self._send(body, guard, members(**options)))["id"])

    async def send_all(self, messages: Iterable[object], *, guard: GrantState | None = None) -> list[str]:
        """Sends bodies or `Outgoing` messages in batches. Raises `BatchError` after the first batch with a failure."""
        items = [message._item for message in as_outgoing(messages)]
        results: list[str | HoldfastError] = []
        for batch in _batches(items):
            path = f"{self._path}/messages/batch"
            request = Request("POST", path, {"messages": batch}, headers=fence(guard), route=self._route)
            outcomes = await self._send_batch(request, len(batch))
            results += outcomes
            if cause := next((each for each in outcomes if isinstance(each, HoldfastError)), None):
                error = BatchError(f"not all messages were accepted: {cause}", cause.code, cause.status)
                skipped = HoldfastError("not sent, because an earlier message failed", "not-sent")
                error.results = results + [skipped] * (len(items) - len(results))
                raise error from cause
        return [str(result) for result in results]

    async def _send_batch(self, request: Request, size: int) -> list[str | HoldfastError]:
        deadline = monotonic() + self._context.config.timeout
        definite: dict[int, str | HoldfastError] = {}
        failure: HoldfastError = UnavailableError("the message's shard is unavailable", "unavailable")
        while len(definite) < size and monotonic() < deadline:
            try:
                rows = (await self._context.json(request))["messages"]
            except HoldfastError as error:
                failure = error
                break
            for index, row in enumerate(rows):
                if row["status"] not in TRANSIENT:
                    definite[index] = row["id"] if row["status"] < 300 else from_problem(row["status"], row)
                elif row["status"] != 503:
                    request.uncertain = True
            if len(definite) < size:
                await asyncio.sleep(random.uniform(0.1, 0.3))
        if request.uncertain:
            failure = OutcomeUnknownError(f"the message may have been accepted: {failure}", "outcome-unknown")
        return [definite.get(index, failure) for index in range(size)]

    def worker(self, handler: AsyncHandler, *, concurrency: int = 1) -> Opening[AsyncWorker]:
        """Handles messages in the background. Each is acknowledged if the handler returns, and fails if it raises."""
        return Opening(start_worker(self._context, Source(self._path), on_current_loop(handler), concurrency))

    async def consume(self, handler: AsyncHandler, *, concurrency: int = 1) -> None:
        """Runs a worker until SIGTERM, cancellation or the closing of the client, and lets its handlers finish."""
        with sigterm_event() as stop:
            async with self.worker(handler, concurrency=concurrency) as worker:
                await run_until(worker, stop)


def as_outgoing(messages: Iterable[object]) -> list[Outgoing]:
    if isinstance(messages, str | bytes | Mapping):
        raise TypeError("send_all takes a list of messages; use send for one")
    return [message if isinstance(message, Outgoing) else Outgoing(message) for message in messages]


def _batches(items: list[Json]) -> Iterator[list[Json]]:
    batch: list[Json] = []
    total = 0
    for item in items:
        size = len(encode(item).data)
        if batch and (len(batch) == BATCH_MAX or total + size > _BATCH_BYTES):
            yield batch
            batch, total = [], 0
        batch.append(item)
        total += size
    if batch:
        yield batch


class AsyncTopic(_Destination):
    def __init__(self, context: Context, name: str) -> None:
        super().__init__(context, f"topics/{segment(name)}")
        self._name = name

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
        return int((await self._send(body, guard, members(subject=subject, optional=optional, **options)))["queues"])

    def subscribe(
        self,
        handler: AsyncHandler,
        *,
        match: str | Sequence[str] = "#",
        concurrency: int = 1,
        on_gap: Callable[[], object] | None = None,
    ) -> Opening[AsyncWorker]:
        """Starts a worker on a temporary queue. If the queue is lost, subscribes again and calls `on_gap`."""
        settings = {"topic": self._name, "match": [match] if isinstance(match, str) else list(match)}
        source = _TemporaryQueue(self._context, self._name, settings, as_listener(on_gap) if on_gap else None)
        return Opening(start_worker(self._context, source, on_current_loop(handler), concurrency))


class _TemporaryQueue(Source):
    def __init__(self, context: Context, topic: str, settings: Json, on_gap: Callable[[], object] | None) -> None:
        super().__init__("")
        self._context, self._topic, self._settings, self._on_gap = context, topic, settings, on_gap
        self._session: Session | None = None
        self._exists = self._existed = False
        self._turn = asyncio.Lock()

    async def prepare(self) -> None:
        async with self._turn:
            session = await self._context.process.session()
            if session is not self._session:
                self._session, self._exists = session, False
                self.path = f"queues/{segment(self._topic)}.tmp-{uuid.uuid4().hex[:16]}"
            if self._exists:
                return
            queue = await session.send(Request("PUT", self.path, {**self._settings, "session": session.id}))
            if queue.get("pendingShards"):
                raise UnavailableError(f"the data group of the topic {self._topic} is unavailable", "unavailable")
            if self._existed:
                log.warning("subscribed to %s again; messages may have been missed", self._topic)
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
