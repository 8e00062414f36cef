import asyncio
from collections import deque
from collections.abc import Iterator
from contextlib import contextmanager
from time import monotonic

from ._callbacks import Callback
from ._context import FAREWELL_SECONDS, Activity, Context
from ._delivery import BATCH_MAX, Delivery, Message, VisibilityExtender, settle_all
from ._errors import HoldfastError, OutcomeUnknownError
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

_REQUESTS_MAX = 4
"""Beyond this, only full batches are sent, so that a slow cluster gets larger batches instead of more requests."""


class Source:
    """The queue that a worker consumes."""

    def __init__(self, name: str, path: str) -> None:
        self.name, self.path = name, path

    async def prepare(self) -> None:
        """Called before each receive."""

    def on_skipped(self, count: str) -> None:
        """Called with the number of publications that the queue has missed, if any."""

    def on_missing(self) -> None:
        """Called when the queue does not exist."""

    async def dispose(self) -> None:
        """Called when the worker has stopped."""


class AsyncWorker(Activity):
    """Holds up to `concurrency + prefetch` messages. A receive carries the acknowledgements that made room for it.

    While the queue has a backlog, a prefetching worker also receives without waiting for its other requests.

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
        self._prefetch = prefetch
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
        self._backlog = False
        self._linger: asyncio.TimerHandle | None = None
        self._progress_at = monotonic()
        self._progress_check: asyncio.TimerHandle | None = None
        self._stalled = False

    @property
    def _receiving(self) -> bool:
        return not (self._stopping or self._process.closing or self._handler.orphaned)

    @property
    def _room(self) -> int:
        """How many messages the worker may receive now."""
        return max(0, self._free - (self._prefetch if self._stalled else 0)) if self._receiving else 0

    @property
    def _may_overlap(self) -> bool:
        """Whether a receive may start without acknowledgements, for which one request remains available."""
        return self._backlog and self._prefetch > 0 and self._requests < _REQUESTS_MAX - 1

    def _dispatch(self) -> None:
        if self._linger:
            self._linger.cancel()
            self._linger = None
        if (self._stalled or not self._receiving) and not self._requests:  # a pending poll would receive them again
            self._release_prefetched()
        if self._done and self._room and self._may_overlap and monotonic() >= self._plain_receive_due:
            self._begin_exchange([])
        while (
            len(self._done) >= BATCH_MAX
            or (self._done and self._requests < _REQUESTS_MAX)
            or (self._room and not self._requests)
            or (self._room >= self._refill_size and self._may_overlap)
        ):
            done, self._done = self._done[:BATCH_MAX], self._done[BATCH_MAX:]
            self._begin_exchange(done)

    def _begin_exchange(self, done: list[Delivery], first: bool = False) -> asyncio.Task[None]:
        self._extender.remove(*done)
        count = min(self._room, BATCH_MAX)
        # A receive within a settlement prefers one shard, and could starve the others.
        combined = bool(done and count) and monotonic() < self._plain_receive_due
        if count and not combined:
            self._plain_receive_due = monotonic() + 1
        # Only one request waits for messages, so that the others remain available for acknowledgements.
        wait = 0 if first or self._requests or (done and self._prefetched) else _POLL_SECONDS
        self._free -= count
        self._requests += 1
        return spawn(self._exchange(done, count, wait, combined, first))

    async def _exchange(self, done: list[Delivery], count: int, wait: float, combined: bool, first: bool) -> None:
        try:
            if done and not combined:
                await self._send(done, None, 0, persistent=False)
            if count:
                await self._source.prepare()
                queue, requested = self._source.path, monotonic()
                consumer = self._context.consumer_name()
                receive = {"max": count, "wait": f"{wait}s", "onePerGroup": True, "consumer": consumer}
                for row in await self._send(done, receive, wait, persistent=not first):
                    delivery = Delivery(self._context, queue, row, requested)
                    count -= 1
                    self._extender.add(delivery)
                    self._prefetched.append(delivery)
                    self._start_handler()
                self._backlog = not count
                self._watch_progress()
        except Exception as error:
            self._backlog = False
            code = error.code if isinstance(error, HoldfastError) else ""
            if first and code != "queue-paused":
                self._begin_stop()
                raise
            if code == "queue-unknown":
                self._source.on_missing()
            log.warning("cannot receive from %s: %s", self._source.path, error)
            await asyncio.gather(asyncio.sleep(1), settle_all(self._context, "acks", done))
        finally:
            self._free += count
            self._requests -= 1
            if not (self._prefetched and self._linger):  # otherwise, each response would split the next batch
                self._dispatch()

    async def _send(self, done: list[Delivery], receive: Json | None, wait: float, persistent: bool) -> list[Json]:
        """Acknowledges and empties `done`, and returns the received messages."""
        if done:
            action, body = "settle", members(acks=[delivery.receipt for delivery in done])
            body |= {"receive": receive} if receive else {}
        else:
            action, body = "receive", receive or {}
        request = Request("POST", f"{self._source.path}/{action}", body, wait=wait, route=self._route, lane=Lane.POLL)
        prefer = "base64, requeue, prefetch" if self._prefetch and receive else "base64, requeue"
        request.headers, request.retry_headers = {"Prefer": prefer}, {"Prefer": f"{prefer}, retry"}
        request.accept = ("too-many-in-flight",)  # retries would hold up the acknowledgements that end this refusal
        response = await (self._repeat_until_definite(request) if persistent else self._post(request))
        results = zip(done, response.get("outcomes") or [], strict=True)
        if rest := [delivery for delivery, result in results if result["outcome"] not in ("done", "already")]:
            self._running.update(rest)
            spawn(self._acknowledge_again(rest))
        done.clear()
        return response.get("messages") or []

    async def _post(self, request: Request) -> Json:
        response = await self._context.send(request)
        if skipped := response.headers.get("holdfast-skipped"):
            self._source.on_skipped(skipped)
        result: Json = response.json()
        return result

    async def _repeat_until_definite(self, request: Request) -> Json:
        """Only the same key returns the messages of a lost response. Otherwise, each would count a failure."""
        while True:
            try:
                return await self._post(request)
            except OutcomeUnknownError as error:
                if not self._receiving:
                    raise
                log.warning("cannot receive from %s: %s", self._source.path, error)
                await asyncio.sleep(1)

    async def _acknowledge_again(self, deliveries: list[Delivery]) -> None:
        await settle_all(self._context, "acks", deliveries)
        self._running.difference_update(deliveries)

    def _watch_progress(self) -> None:
        """Stops prefetching once no handler has started or ended for a visibility timeout."""
        if self._progress_check:
            self._progress_check.cancel()
        if not self._prefetched or self._stalled or not self._receiving:
            return
        if (remaining := self._progress_at + self._prefetched[0].visibility - monotonic()) > 0:
            self._progress_check = private_loop().call_later(remaining, self._watch_progress)
        else:
            log.warning("releasing the prefetched messages of %s, because its handlers are slow", self._source.path)
            self._stalled = True
            self._dispatch()

    def _start_handler(self) -> None:
        if self._prefetched and self._idle_handlers and self._receiving:
            self._idle_handlers -= 1
            self._progress_at = monotonic()
            self._running.add(delivery := self._prefetched.popleft())
            spawn(self._process_message(delivery))

    async def _process_message(self, delivery: Delivery) -> None:
        began = monotonic()
        # A crash counts only against reported deliveries, so that it buries none that merely waited.
        reported = bool(self._prefetch) and delivery.message.attempt > 1
        if reported and self._receiving and not delivery.message.cancelled.is_set():
            await delivery.report_start()
        if not (self._receiving and await delivery.verify() and self._receiving):
            await delivery.settle("release")
        elif await delivery.process(self._handler, self._scope(delivery.message), self._timeout):
            if reported:  # the next message could crash the process while this acknowledgement waits for a batch
                await delivery.settle("ack")
            else:
                self._done.append(delivery)
        self._progress_at = monotonic()
        # If prefetching resumed between slow jobs, the repeated releases would use up `attemptsMax`.
        self._stalled &= self._progress_at - began >= delivery.visibility
        if not delivery.extendable:  # otherwise, it stays hidden until its acknowledgement is sent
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
        self._extender.remove(*batch)
        try:
            await settle_all(self._context, "releases", batch)
        finally:
            self._free += len(batch)
            self._requests -= 1
            self._dispatch()

    @property
    def _busy(self) -> bool:
        return bool(self._running or self._requests or self._done)

    async def _stop(self) -> None:
        self._watch_progress()
        self._dispatch()
        farewell_end = await self._drain()
        self._release_prefetched()
        for delivery in self._running:
            delivery.cancel("the time to close has run out")
        while self._busy and monotonic() < farewell_end:
            await asyncio.sleep(0.01)
        self._extender.remove(*self._done)
        self._extender.close()
        await asyncio.wait([spawn(self._source.dispose())], timeout=min(FAREWELL_SECONDS, farewell_end - monotonic()))

    async def _drain(self) -> float:
        """Waits for the work until the timeout of closing, and returns until when its last requests may continue."""
        handled_at = monotonic()
        while self._busy and self._time_to_stop() > 0:
            if any(delivery.handling for delivery in self._running):
                handled_at = monotonic()
            else:
                self._begin_stop()  # an unlimited wait is for handlers, and not for a silent cluster
            await asyncio.sleep(0.01)
        return max(self._stop_deadline, handled_at + FAREWELL_SECONDS)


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
        await asyncio.shield(worker._begin_exchange([], first=True))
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
