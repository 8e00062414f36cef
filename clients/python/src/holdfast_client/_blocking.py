"""The blocking API. Each class wraps its asynchronous counterpart, and shares its signatures and documentation."""

import asyncio
import functools
from collections.abc import AsyncGenerator, Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any, Concatenate, Generic, Self, TypeVar, Unpack

from ._cache import AsyncCache, Load
from ._callbacks import ThreadCallback
from ._client import AsyncHoldfast
from ._config import ClientOptions
from ._context import CLOSE_SECONDS
from ._coordination import AsyncCandidacy, AsyncElection, AsyncGroup, AsyncMembership, AsyncSemaphore
from ._delivery import Message
from ._entries import Entry, stored_keys
from ._errors import GrantLostError, HoldfastError
from ._grants import AsyncGrant, AsyncHold, AsyncLeadership, GrantState, is_stop_request, thread_or_task
from ._http import Response
from ._outgoing import SendOptions, as_items
from ._queues import AsyncQueue, AsyncTopic, ScheduleOptions
from ._runtime import Coro, P, R, T, block
from ._signals import sigterm_event
from ._summaries import ScheduleStatus
from ._transport import Request
from ._values import Duration, seconds_or_unlimited
from ._worker import AsyncWorker, run_until, shut_down

W = TypeVar("W")
G = TypeVar("G", bound=AsyncGrant)


def _run(start: Callable[[], Coro[T]]) -> T:
    async def run() -> T:
        return await start()

    return block(run())


def _wrapping(
    method: Callable[Concatenate[Any, P], Coro[T]], wrap: Callable[[T], W]
) -> Callable[Concatenate[Any, P], W]:
    @functools.wraps(method)
    def call(self: Any, /, *args: P.args, **kwargs: P.kwargs) -> W:
        return wrap(block(method(self._inner, *args, **kwargs)))

    return call


def _blocking(method: Callable[Concatenate[Any, P], Coro[T]]) -> Callable[Concatenate[Any, P], T]:
    return _wrapping(method, lambda result: result)


def _iterating(
    method: Callable[Concatenate[Any, P], AsyncGenerator[T, None]],
) -> Callable[Concatenate[Any, P], Iterator[T]]:
    @functools.wraps(method)
    def call(self: Any, /, *args: P.args, **kwargs: P.kwargs) -> Iterator[T]:
        states = method(self._inner, *args, **kwargs)
        while True:
            try:
                yield _run(states.__anext__)
            except StopAsyncIteration:
                return

    return call


class _Wrapper(Generic[T]):
    def __init__(self, inner: T) -> None:
        self._inner = inner


class _Closing(_Wrapper[R]):
    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exc_info: object) -> None:
        block(self._inner.close())


class _Grant(_Closing[G], GrantState):
    def __init__(self, inner: G) -> None:
        super().__init__(inner)
        self._claim = inner._claim

    release = _blocking(AsyncGrant.release)

    def __enter__(self) -> Self:
        self._inner._enter()
        return self

    def __exit__(self, *exc_info: object) -> None:
        try:
            if self._inner._leave():
                self.release()
        except HoldfastError:
            if not any(map(is_stop_request, exc_info)):
                raise

    def on_lost(self, listener: Callable[[GrantLostError], object]) -> None:
        """Calls the listener once, on another thread, if the grant is or gets lost before it is released."""

        async def register() -> None:
            self._inner.on_lost(listener)

        block(register())


class Hold(_Grant[AsyncHold]):
    """A lock, or permits of a semaphore. After a loss, the end of `with` raises `GrantLostError`."""

    extend = _blocking(AsyncHold.extend)


class Leadership(_Grant[AsyncLeadership]):
    """One term as the leader. Releasing it resigns."""

    proclaim = _blocking(AsyncLeadership.proclaim)


class Candidacy(_Closing[AsyncCandidacy]):
    close = _blocking(AsyncCandidacy.close)
    wait_closed = _blocking(AsyncCandidacy.wait_closed)


class Membership(_Closing[AsyncMembership]):
    update = _blocking(AsyncMembership.update)
    close = _blocking(AsyncMembership.close)


class Worker(_Closing[AsyncWorker]):
    close = _blocking(AsyncWorker.close)
    wait_closed = _blocking(AsyncWorker.wait_closed)


class Semaphore(_Wrapper[AsyncSemaphore]):
    create = _blocking(AsyncSemaphore.create)
    define = _blocking(AsyncSemaphore.define)
    acquire = _wrapping(AsyncSemaphore.acquire, Hold)


class Election(_Wrapper[AsyncElection]):
    campaign = _wrapping(AsyncElection.campaign, Leadership)
    leader = _blocking(AsyncElection.leader)
    watch = _iterating(AsyncElection.watch)

    def participate(self, work: Callable[[Leadership], object], value: str = "") -> Candidacy:
        """Runs `work` on a thread in each term. It must return once the leadership's `cancelled` is set."""
        run: ThreadCallback[AsyncLeadership] = ThreadCallback(work, Leadership)
        return Candidacy(_run(lambda: self._inner.participate(run, value)))


class Group(_Wrapper[AsyncGroup]):
    join = _wrapping(AsyncGroup.join, Membership)
    members = _blocking(AsyncGroup.members)
    watch = _iterating(AsyncGroup.watch)


class Queue(_Wrapper[AsyncQueue]):
    create = _blocking(AsyncQueue.create)
    define = _blocking(AsyncQueue.define)
    stats = _blocking(AsyncQueue.stats)
    peek = _blocking(AsyncQueue.peek)
    cancel = _blocking(AsyncQueue.cancel)
    purge = _blocking(AsyncQueue.purge)
    redrive = _blocking(AsyncQueue.redrive)
    delete = _blocking(AsyncQueue.delete)
    update = _blocking(AsyncQueue.update)
    deliver_now = _blocking(AsyncQueue.deliver_now)
    pause_group = _blocking(AsyncQueue.pause_group)
    resume_group = _blocking(AsyncQueue.resume_group)
    purge_group = _blocking(AsyncQueue.purge_group)
    consumers = _blocking(AsyncQueue.consumers)
    schedules = _blocking(AsyncQueue.schedules)
    pause_schedule = _blocking(AsyncQueue.pause_schedule)
    resume_schedule = _blocking(AsyncQueue.resume_schedule)
    run_schedule = _blocking(AsyncQueue.run_schedule)
    unschedule = _blocking(AsyncQueue.unschedule)

    def schedule(self, name: str, body: object, **options: Unpack[ScheduleOptions]) -> ScheduleStatus:
        """Creates or replaces a schedule, which sends the body once per occurrence. A repetition changes nothing."""
        return block(self._inner.schedule(name, self._inner._context.encode(body), **options))

    def send(self, body: object, *, guard: GrantState | None = None, **options: Unpack[SendOptions]) -> str:
        """Sends `bytes`, a `str`, a `Content` or anything else as JSON, and returns the message's id."""
        return block(self._inner.send(self._inner._context.encode(body), guard=guard, **options))

    def send_all(self, messages: Iterable[object], *, guard: GrantState | None = None) -> list[str]:
        """Sends bodies or `Outgoing` messages in batches. Raises `BatchError` after the first batch with a failure."""
        items = as_items(messages, self._inner._context.config.serializer)  # a generator runs on this thread
        return block(self._inner._send_items(items, guard))

    def worker(
        self,
        handler: Callable[[Message], object],
        *,
        concurrency: int = 1,
        prefetch: int = 0,
        handler_timeout: Duration | None = None,
    ) -> Worker:
        """Handles messages on daemon threads. Each is acknowledged if the handler returns, and fails if it raises.

        Up to `prefetch` further messages are received in advance, and wait for a free handler.
        """
        run: ThreadCallback[Message] = ThreadCallback(handler)
        return Worker(
            _run(
                lambda: self._inner.worker(
                    run, concurrency=concurrency, prefetch=prefetch, handler_timeout=handler_timeout
                )
            )
        )

    def consume(
        self,
        handler: Callable[[Message], object],
        *,
        concurrency: int = 1,
        prefetch: int = 0,
        handler_timeout: Duration | None = None,
        shutdown_timeout: Duration | None = None,
    ) -> None:
        """Runs a worker until SIGTERM, Ctrl-C or the closing of the client, and lets its handlers finish."""
        start = functools.partial(
            self.worker, handler, concurrency=concurrency, prefetch=prefetch, handler_timeout=handler_timeout
        )
        run_workers([start], shutdown_timeout)


def run_workers(starts: Sequence[Callable[[], Worker]], shutdown_timeout: Duration | None) -> None:
    """Runs workers of one client until SIGTERM, Ctrl-C or the closing of the client, and stops them together."""
    timeout = seconds_or_unlimited("shutdown_timeout", shutdown_timeout)
    workers: list[AsyncWorker] = []

    async def run_all(stop: asyncio.Event) -> None:
        await asyncio.gather(*(run_until(worker, stop) for worker in workers))

    async def shut_down_all() -> None:
        await asyncio.gather(*(shut_down(worker, timeout) for worker in workers))

    with sigterm_event() as stop:
        try:
            for start in starts:
                workers.append(start()._inner)
            block(run_all(stop))
        finally:
            block(shut_down_all())


class Topic(_Wrapper[AsyncTopic]):
    def publish(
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
        content = self._inner._context.encode(body)
        return block(
            self._inner.publish(
                content, subject=subject, optional=optional, mandatory=mandatory, guard=guard, **options
            )
        )

    def subscribe(
        self,
        handler: Callable[[Message], object],
        *,
        match: str | Sequence[str] = "#",
        concurrency: int = 1,
        prefetch: int = 0,
        handler_timeout: Duration | None = None,
        on_gap: Callable[[], object] | None = None,
    ) -> Worker:
        """Starts a worker on a temporary queue. Calls `on_gap` if that has skipped messages, or was lost."""
        run: ThreadCallback[Message] = ThreadCallback(handler)
        return Worker(
            _run(
                lambda: self._inner.subscribe(
                    run,
                    match=match,
                    concurrency=concurrency,
                    prefetch=prefetch,
                    handler_timeout=handler_timeout,
                    on_gap=on_gap,
                )
            )
        )


class Cache(_Wrapper[AsyncCache]):
    create = _blocking(AsyncCache.create)
    define = _blocking(AsyncCache.define)
    update = _blocking(AsyncCache.update)
    keys = _blocking(AsyncCache.keys)
    delete = _blocking(AsyncCache.delete)
    remove = _blocking(AsyncCache.remove)
    delete_prefix = _blocking(AsyncCache.delete_prefix)
    clear = _blocking(AsyncCache.clear)
    increment = _blocking(AsyncCache.increment)
    increment_existing = _blocking(AsyncCache.increment_existing)
    touch = _blocking(AsyncCache.touch)
    remaining = _blocking(AsyncCache.remaining)
    purge = _blocking(AsyncCache.purge)
    watch = _iterating(AsyncCache.watch)

    def with_local_copies(self) -> "Cache":
        return Cache(self._inner.with_local_copies())

    with_local_copies.__doc__ = AsyncCache.with_local_copies.__doc__

    def get(self, key: str) -> Entry | None:
        copies = self._inner._copies
        if copies and (copy := copies.get(key) or (block(copies.fetch([key])).get(key) if copies.wants(key) else None)):
            return copy.entry
        return self._inner._entry(key, self._read(self._inner._read(key)))

    def set(
        self,
        key: str,
        value: object,
        *,
        ttl: Duration | None = None,
        tags: Sequence[str] = (),
        if_absent: bool = False,
        if_present: bool = False,
        if_version: int | None = None,
        guard: GrantState | None = None,
    ) -> bool:
        """Stores a value. Returns False if `if_absent`, `if_present` or `if_version` prevented that.

        `ttl` must be positive; with `math.inf`, the entry does not expire.
        """
        content = self._inner._context.encode(value)
        return block(
            self._inner.set(
                key,
                content,
                ttl=ttl,
                tags=tags,
                if_absent=if_absent,
                if_present=if_present,
                if_version=if_version,
                guard=guard,
            )
        )

    def get_many(self, keys: Iterable[str]) -> dict[str, Entry]:
        """Returns the entries that exist, by key. They are not one consistent snapshot."""
        read, wanted = self._inner._batch_read(keys)
        if self._inner._copies and wanted:
            read.omit(block(self._inner._copies.fetch(wanted)))
        for request in read.requests():
            read.add(self._read(request))
        return self._inner._entries(read)

    def set_many(self, values: Mapping[str, object], *, ttl: Duration | None = None, tags: Sequence[str] = ()) -> None:
        """Stores values independently of each other. If any is refused, raises `BatchError` after storing the rest."""
        contents = {key: self._inner._context.encode(value) for key, value in values.items()}
        block(self._inner.set_many(contents, ttl=ttl, tags=tags))

    def delete_many(self, keys: Iterable[str]) -> None:
        """Deletes the entries, if any, independently of each other."""
        block(self._inner.delete_many(list(stored_keys(keys))))  # a generator runs on this thread

    def get_or_load(
        self,
        key: str,
        load: Callable[[], object],
        *,
        ttl: Duration | None = None,
        tags: Sequence[str] = (),
        wait: Duration | None = None,
    ) -> Any:
        """Returns the decoded value. On a miss, one caller in the cluster loads it, on its own thread.

        After `wait`, a caller runs its own loader, and does not store the value.
        """
        if copy := self._inner._loaded_copy(key, ttl, tags, wait):
            return copy.entry and copy.entry.value
        found = block(self._inner._find(key, ttl, tags, wait))
        if not isinstance(found, Load):
            return found and found.value
        with _Closing(found):
            try:
                with found.running():
                    value = load()
            except Exception as error:
                if stale := block(found.fall_back(error)):
                    return stale.value
                raise
            block(found.fill(content := found.encode(value)))
            return content and content.value

    def _read(self, request: Request) -> Response:
        caches = self._inner._context.process.caches
        return caches.read_directly(request) or block(caches.send(request))


class Holdfast(_Closing[AsyncHoldfast]):
    """A thread-safe, blocking client. It connects on first use, by default to the addresses in `HOLDFAST_URL`."""

    def __init__(self, url: str | Sequence[str] | None = None, **options: Unpack[ClientOptions]) -> None:
        super().__init__(AsyncHoldfast(url, **options))

    lock = _wrapping(AsyncHoldfast.lock, Hold)
    queues = _blocking(AsyncHoldfast.queues)
    topics = _blocking(AsyncHoldfast.topics)

    def close(self, timeout: Duration = CLOSE_SECONDS) -> None:
        """Waits up to `timeout` for handlers and holders other than the caller, and ends the session."""
        block(self._inner._close(timeout, thread_or_task()))

    def __exit__(self, *exc_info: object) -> None:
        self.close()

    def semaphore(self, name: str) -> Semaphore:
        return Semaphore(self._inner.semaphore(name))

    def election(self, name: str) -> Election:
        return Election(self._inner.election(name))

    def group(self, name: str) -> Group:
        return Group(self._inner.group(name))

    def queue(self, name: str) -> Queue:
        return Queue(self._inner.queue(name))

    def topic(self, name: str) -> Topic:
        return Topic(self._inner.topic(name))

    def cache(self, name: str) -> Cache:
        return Cache(self._inner.cache(name))
