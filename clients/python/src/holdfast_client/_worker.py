import asyncio
import base64
import signal
import threading
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from time import monotonic

from ._context import FAREWELL_SECONDS, Activity, Context
from ._errors import HoldfastError, RetryLaterError, UnprocessableError
from ._runtime import Coro, log, on_private_loop, private_loop, spawn
from ._transport import Request, Route
from ._values import Content, Json, members, segment

BATCH_MAX = 100
_POLL_SECONDS = 2
"""Short enough to wait out on closing. An aborted poll could hide messages until their visibility timeout."""

_LINGER_SECONDS = 0.002
"""How long an acknowledgement waits for those of other running handlers."""


@dataclass(frozen=True)
class Message(Content):
    """A delivery of a message."""

    id: str
    attempt: int
    fence: int
    """A fencing token that increases with each delivery in the message's group."""
    group: str | None
    attributes: Mapping[str, str]
    cancelled: threading.Event = field(default_factory=threading.Event, repr=False, compare=False)
    """Set when the handler should stop: the delivery has ended, or the time to close has run out."""


class Source:
    """The queue that a worker consumes."""

    def __init__(self, path: str) -> None:
        self.path = path

    async def prepare(self) -> None:
        """Called before each receive."""

    def on_missing(self) -> None:
        """Called when the queue does not exist."""

    async def dispose(self) -> None:
        """Called when the worker has stopped."""


class _Delivery:
    """Runs the handler for one message, and keeps the message hidden meanwhile."""

    def __init__(self, context: Context, queue: str, row: Json) -> None:
        if row["bodyEncoding"] != "base64":
            raise HoldfastError("the node does not return exact bodies; upgrade it", "not-supported")
        self.receipt: str = row["receipt"]
        self.message = Message(
            data=base64.b64decode(row["body"]),
            content_type=row.get("contentType") or "",
            id=row["id"],
            attempt=row["attempt"],
            fence=int(row["fence"]),
            group=row.get("group") or None,
            attributes=row.get("attributes") or {},
        )
        self._context, self._queue = context, queue
        self._visibility: float = row["visibilityMillis"] / 1000
        self._handling: asyncio.Task[object] | None = None

    async def process(self, handler: Callable[[Message], Coro[None]]) -> bool:
        """Returns True if the message is to be acknowledged, and otherwise settles it."""
        self._handling = asyncio.current_task()
        timer = private_loop().call_later(self._visibility / 3, lambda: spawn(self._keep_hidden()))
        failure = None
        try:
            await handler(self.message)
        except GeneratorExit:
            raise
        except BaseException as error:
            failure = error
        timer.cancel()
        self._handling = None
        if self.message.cancelled.is_set():  # the handler may have returned early
            await self.settle("release")
            return False
        if isinstance(failure, RetryLaterError):
            await self.settle("fail", delay=failure.delay)
        elif failure is not None:
            log.warning("the handler failed on message %s of %s", self.message.id, self._queue, exc_info=failure)
            await self.settle(
                "dead" if isinstance(failure, UnprocessableError) else "fail", reason=ascii(failure)[:255]
            )
        return failure is None

    def cancel(self) -> None:
        if self._handling:
            self.message.cancelled.set()
            self._handling.cancel()
            self._handling = None

    async def settle(self, action: str, **options: object) -> None:
        path = self._path()
        request = (
            Request("DELETE", path) if action == "ack" else Request("POST", f"{path}/{action}", members(**options))
        )
        try:
            await self._context.json(request)
        except HoldfastError as error:
            log.warning("message %s of %s may be redelivered: %s", self.message.id, self._queue, error)

    def _path(self) -> str:
        return f"{self._queue}/receipts/{segment(self.receipt)}"

    async def _keep_hidden(self) -> None:
        while self._handling:
            due = monotonic() + self._visibility / 3
            try:
                body = members(visibility=self._visibility)
                await self._context.json(Request("PATCH", self._path(), body, timeout=self._visibility))
            except HoldfastError as error:
                if self._handling:
                    log.warning("cannot keep message %s of %s hidden: %s", self.message.id, self._queue, error)
                if error.code == "stale-receipt":
                    self.cancel()
            await asyncio.sleep(due - monotonic())


class AsyncWorker(Activity):
    """Receives one message for each free handler. A request carries the acknowledgements that freed them."""

    def __init__(
        self, context: Context, source: Source, handler: Callable[[Message], Coro[None]], concurrency: int
    ) -> None:
        if not isinstance(concurrency, int) or concurrency < 1:
            raise ValueError(f"concurrency must be a positive integer, but is {concurrency!r}")
        super().__init__(context)
        self._source, self._handler = source, handler
        self._free = concurrency
        self._requests = 0
        self._running: set[_Delivery] = set()
        self._done: list[_Delivery] = []
        self._route = Route()
        self._plain_receive_due = 0.0
        self._linger: asyncio.TimerHandle | None = None

    def _dispatch(self) -> None:
        if self._linger:
            self._linger.cancel()
            self._linger = None
        while self._done or (self._free and not self._requests and not self._stopping):
            self._begin_exchange(first=False)

    def _begin_exchange(self, first: bool) -> asyncio.Task[None]:
        done, self._done = self._done[:BATCH_MAX], self._done[BATCH_MAX:]
        count = 0 if self._stopping else min(self._free, BATCH_MAX)
        self._free -= count
        self._requests += 1
        return spawn(self._exchange(done, count, first))

    async def _exchange(self, done: list[_Delivery], count: int, first: bool) -> None:
        try:
            # A receive within a settlement prefers one shard, and could starve the others.
            if done and (not count or monotonic() >= self._plain_receive_due):
                await self._send(done, None, 0)
            if count:
                await self._source.prepare()
                wait = 0 if first else _POLL_SECONDS
                for row in await self._send(done, {"max": count, "wait": f"{wait}s", "onePerGroup": True}, wait):
                    delivery = _Delivery(self._context, self._source.path, row)
                    count -= 1
                    self._running.add(delivery)
                    spawn(self._process_message(delivery))
        except Exception as error:
            code = error.code if isinstance(error, HoldfastError) else ""
            if first and code not in ("queue-paused", "too-many-in-flight"):
                self._begin_stop()
                raise
            if code == "queue-unknown":
                self._source.on_missing()
            log.warning("cannot receive from %s: %s", self._source.path, error)
            await asyncio.gather(asyncio.sleep(1), *(delivery.settle("ack") for delivery in done))
        finally:
            self._free += count
            self._requests -= 1
            self._dispatch()

    async def _send(self, done: list[_Delivery], receive: Json | None, wait: float) -> list[Json]:
        """Acknowledges and empties `done`, and returns the received messages."""
        if done:
            action, body = "settle", members(acks=[delivery.receipt for delivery in done])
            body |= {"receive": receive} if receive else {}
        else:
            action, body = "receive", receive or {}
            self._plain_receive_due = monotonic() + 1
        request = Request("POST", f"{self._source.path}/{action}", body, wait=wait, route=self._route)
        request.headers, request.retry_headers = {"Prefer": "base64, requeue"}, {"Prefer": "base64, requeue, retry"}
        response = await self._context.json(request)
        for delivery, result in zip(done, response.get("outcomes") or [], strict=True):
            if result["outcome"] not in ("done", "already"):
                self._running.add(delivery)
                spawn(self._acknowledge_alone(delivery))
        done.clear()
        return response.get("messages") or []

    async def _acknowledge_alone(self, delivery: _Delivery) -> None:
        await delivery.settle("ack")
        self._running.discard(delivery)

    async def _process_message(self, delivery: _Delivery) -> None:
        if self._stopping:
            await delivery.settle("release")
        elif await delivery.process(self._handler):
            self._done.append(delivery)
        self._running.discard(delivery)
        self._free += 1
        if not self._running:
            self._dispatch()
        elif not self._linger:
            self._linger = private_loop().call_later(_LINGER_SECONDS, self._dispatch)

    async def _stop(self, timeout: float) -> None:
        await self._drain(timeout)
        for delivery in self._running:
            delivery.cancel()
        await self._drain(FAREWELL_SECONDS)
        await self._source.dispose()

    async def _drain(self, timeout: float) -> None:
        deadline = monotonic() + timeout
        while (self._running or self._requests or self._done) and monotonic() < deadline:
            await asyncio.sleep(0.01)


@on_private_loop
async def start_worker(
    context: Context, source: Source, handler: Callable[[Message], Coro[None]], concurrency: int
) -> AsyncWorker:
    """Returns after the first receive, so that the caller learns of a wrong address, key or queue."""
    worker = AsyncWorker(context, source, handler, concurrency)
    try:
        await asyncio.shield(worker._begin_exchange(first=True))
    except asyncio.CancelledError:
        worker._begin_stop()
        raise
    return worker


@contextmanager
def sigterm_event() -> Iterator[asyncio.Event]:
    """Provides an event of the private loop that SIGTERM sets, unless the application handles that signal."""
    event, loop = asyncio.Event(), private_loop()
    if threading.current_thread() is not threading.main_thread() or signal.getsignal(signal.SIGTERM) != signal.SIG_DFL:
        yield _sigterm[-1] if _sigterm else event
        return

    def on_signal(*_: object) -> None:
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
        if loop is not private_loop():  # a child that a handler has forked
            signal.raise_signal(signal.SIGTERM)
        loop.call_soon_threadsafe(event.set)

    signal.signal(signal.SIGTERM, on_signal)
    _sigterm.append(event)
    try:
        yield event
    finally:
        _sigterm.remove(event)
        signal.signal(signal.SIGTERM, signal.SIG_DFL)


_sigterm: list[asyncio.Event] = []
"""The event of the installed signal handler, which concurrent consumers share."""


@on_private_loop
async def run_until(worker: AsyncWorker, stop: asyncio.Event) -> None:
    waits = [spawn(stop.wait()), spawn(worker._stopped.wait())]
    try:
        await asyncio.wait(waits, return_when=asyncio.FIRST_COMPLETED)
    finally:
        for wait in waits:
            wait.cancel()
