import asyncio
from collections import deque
from collections.abc import Iterator
from contextlib import contextmanager
from time import monotonic

from ._callbacks import Callback
from ._context import FAREWELL_SECONDS, Activity, Context
from ._delivery import BATCH_MAX, Delivery, Message, VisibilityExtender
from ._errors import HoldfastError
from ._runtime import log, on_private_loop, private_loop, spawn
from ._tracing import consumer_span
from ._transport import Lane, Request, Route
from ._values import Duration, Json, members, positive_int, seconds_or_unlimited

_POLL_SECONDS = 2
"""Short enough to wait out on closing. An aborted poll could hide messages until their visibility timeout."""

_LINGER_SECONDS = 0.002
"""How long an acknowledgement waits for those of other running handlers."""

_BUSY_LINGER_SECONDS = 0.01
"""The same, if every handler has a prefetched message to continue with."""

_PREFETCH_MAX = 1000


class Source:
    """The queue that a worker consumes."""

    def __init__(self, name: str, path: str) -> None:
        self.name, self.path = name, path

    async def prepare(self) -> None:
        """Called before each receive."""

    def on_missing(self) -> None:
        """Called when the queue does not exist."""

    async def dispose(self) -> None:
        """Called when the worker has stopped."""


class AsyncWorker(Activity):
    """Holds up to `concurrency + prefetch` messages. A receive carries the acknowledgements that made room for it.

    It holds at most one message of an ordered group, so neither a failure nor a release can reorder the group.
    """

    def __init__(
        self,
        context: Context,
        source: Source,
        handler: Callback[Message],
        concurrency: int,
        prefetch: int,
        timeout: Duration | None,
    ) -> None:
        self._idle_handlers = positive_int("concurrency", concurrency)
        if isinstance(prefetch, bool) or not isinstance(prefetch, int) or not 0 <= prefetch <= _PREFETCH_MAX:
            raise ValueError(f"prefetch must be an integer from 0 to {_PREFETCH_MAX}, but is {prefetch!r}")
        self._free = concurrency + prefetch
        self._refill_size = min(self._free / 2, BATCH_MAX)
        self._timeout = seconds_or_unlimited("handler_timeout", timeout)
        if not self._timeout:
            raise ValueError("handler_timeout must be positive, or None for no limit")
        super().__init__(context, handler)
        self._source, self._handler = source, handler
        self._extender = VisibilityExtender(self._process.transport)
        self._requests = 0
        self._prefetched: deque[Delivery] = deque()
        self._running: set[Delivery] = set()
        self._done: list[Delivery] = []
        self._route = Route()
        self._plain_receive_due = 0.0
        self._linger: asyncio.TimerHandle | None = None

    @property
    def _receiving(self) -> bool:
        return not (self._stopping or self._process.closing or self._handler.orphaned)

    def _dispatch(self) -> None:
        if self._linger:
            self._linger.cancel()
            self._linger = None
        if not self._receiving and not self._requests:  # a pending poll would receive the messages again
            self._release_prefetched()
        while self._done or (self._free and not self._requests and self._receiving):
            self._begin_exchange(first=False)

    def _begin_exchange(self, first: bool) -> asyncio.Task[None]:
        done, self._done = self._done[:BATCH_MAX], self._done[BATCH_MAX:]
        count = min(self._free, BATCH_MAX) if self._receiving else 0
        self._free -= count
        self._requests += 1
        return spawn(self._exchange(done, count, first))

    async def _exchange(self, done: list[Delivery], count: int, first: bool) -> None:
        refill = bool(done and self._prefetched)
        try:
            # A receive within a settlement prefers one shard, and could starve the others.
            if done and (not count or monotonic() >= self._plain_receive_due):
                await self._send(done, None, 0)
            if count:
                await self._source.prepare()
                # Otherwise, each prefetched message could leave a poll behind when the queue is empty.
                wait = 0 if first or refill else _POLL_SECONDS
                queue, requested = self._source.path, monotonic()
                consumer = self._context.consumer_name()
                receive = {"max": count, "wait": f"{wait}s", "onePerGroup": True, "consumer": consumer}
                for row in await self._send(done, receive, wait):
                    delivery = Delivery(self._context, queue, row, requested)
                    count -= 1
                    self._extender.add(delivery)
                    self._prefetched.append(delivery)
                    self._start_handler()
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
            if not (self._prefetched and self._linger):  # otherwise, each response would split the next batch
                self._dispatch()

    async def _send(self, done: list[Delivery], receive: Json | None, wait: float) -> list[Json]:
        """Acknowledges and empties `done`, and returns the received messages."""
        if done:
            action, body = "settle", members(acks=[delivery.receipt for delivery in done])
            body |= {"receive": receive} if receive else {}
        else:
            action, body = "receive", receive or {}
            self._plain_receive_due = monotonic() + 1
        request = Request("POST", f"{self._source.path}/{action}", body, wait=wait, route=self._route, lane=Lane.POLL)
        request.headers, request.retry_headers = {"Prefer": "base64, requeue"}, {"Prefer": "base64, requeue, retry"}
        response = await self._context.json(request)
        for delivery, result in zip(done, response.get("outcomes") or [], strict=True):
            if result["outcome"] not in ("done", "already"):
                self._running.add(delivery)
                spawn(self._acknowledge_alone(delivery))
        done.clear()
        return response.get("messages") or []

    async def _acknowledge_alone(self, delivery: Delivery) -> None:
        await delivery.settle("ack")
        self._running.discard(delivery)

    def _start_handler(self) -> None:
        if self._prefetched and self._idle_handlers and self._receiving:
            self._idle_handlers -= 1
            self._running.add(delivery := self._prefetched.popleft())
            spawn(self._process_message(delivery))

    async def _process_message(self, delivery: Delivery) -> None:
        if not (self._receiving and await delivery.verify() and self._receiving):
            await delivery.settle("release")
        elif await delivery.process(self._handler, self._scope(delivery.message), self._timeout):
            self._done.append(delivery)
        self._extender.remove(delivery)
        self._running.discard(delivery)
        self._free += 1
        self._idle_handlers += 1
        self._start_handler()
        if not self._running or (self._prefetched and len(self._done) >= self._refill_size):
            self._dispatch()
        elif not self._linger:
            linger = _BUSY_LINGER_SECONDS if len(self._prefetched) >= len(self._running) else _LINGER_SECONDS
            self._linger = private_loop().call_later(linger, self._dispatch)

    @contextmanager
    def _scope(self, message: Message) -> Iterator[None]:
        with self._invoking(), consumer_span(self._source.name, message.id, message.attributes):
            yield

    def _release_prefetched(self) -> None:
        while self._prefetched:
            self._requests += 1
            spawn(self._release([self._prefetched.popleft() for _ in range(min(len(self._prefetched), BATCH_MAX))]))

    async def _release(self, batch: list[Delivery]) -> None:
        for delivery in batch:
            self._extender.remove(delivery)
        body = {"releases": [{"receipt": delivery.receipt} for delivery in batch]}
        request = Request("POST", f"{self._source.path}/settle", body, lane=Lane.FOLLOW_UP, outlives_client=True)
        try:
            results = zip(batch, (await self._context.json(request))["outcomes"], strict=True)
            rest = [delivery for delivery, result in results if result["outcome"] in ("unavailable", "unknown")]
            await asyncio.gather(*(delivery.settle("release") for delivery in rest))
        except HoldfastError as error:
            log.warning("cannot release %d messages of %s: %s", len(batch), self._source.path, error)
        finally:
            self._requests -= 1
            self._dispatch()

    async def _stop(self) -> None:
        self._dispatch()
        await self._drain(0)
        self._release_prefetched()
        for delivery in self._running:
            delivery.cancel("the time to close has run out")
        await self._drain(FAREWELL_SECONDS)
        self._extender.close()
        await self._source.dispose()

    async def _drain(self, grace: float) -> None:
        while (self._running or self._requests or self._done) and self._time_to_stop() + grace > 0:
            await asyncio.sleep(0.01)


@on_private_loop
async def start_worker(
    context: Context,
    source: Source,
    handler: Callback[Message],
    concurrency: int,
    prefetch: int,
    timeout: Duration | None,
) -> AsyncWorker:
    """Returns after the first receive, so that the caller learns of a wrong address, key or queue."""
    worker = AsyncWorker(context, source, handler, concurrency, prefetch, timeout)
    try:
        await asyncio.shield(worker._begin_exchange(first=True))
    except asyncio.CancelledError:
        worker._begin_stop()
        raise
    return worker


@on_private_loop
async def run_until(worker: AsyncWorker, stop: asyncio.Event) -> None:
    waits = [spawn(stop.wait()), spawn(worker._stopped.wait())]
    try:
        await asyncio.wait(waits, return_when=asyncio.FIRST_COMPLETED)
    finally:
        for wait in waits:
            wait.cancel()


@on_private_loop
async def shut_down(worker: AsyncWorker, timeout: float) -> None:
    if worker._running and not worker._stopping:
        log.warning(
            "waiting for %d handlers of %s; a second SIGTERM would kill them", len(worker._running), worker._source.path
        )
    await asyncio.shield(worker._begin_stop(timeout))
