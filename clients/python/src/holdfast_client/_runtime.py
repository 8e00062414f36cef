"""The private event loop on which all clients of a process work, so that user code cannot delay keepalives."""

import asyncio
import functools
import logging
import os
import ssl
import sys
from abc import ABC, abstractmethod
from collections.abc import Callable, Coroutine, Generator, Iterator
from contextlib import suppress
from time import monotonic
from typing import Any, ClassVar, Generic, ParamSpec, Self, TypeAlias, TypeVar

from ._threads import Promise, callback_pool, start_native_thread, unpatched

T = TypeVar("T")
P = ParamSpec("P")
Coro: TypeAlias = Coroutine[Any, Any, T]

_POLL_INTERVAL_SECONDS = 0.005


class _Log(logging.LoggerAdapter[logging.Logger]):
    """Under gevent, logs in a greenlet. If a native thread contends for a log handler's lock, its waiters can hang."""

    def log(self, level: int, msg: object, *args: object, **kwargs: Any) -> None:
        if kwargs.get("exc_info") is True:
            kwargs["exc_info"] = sys.exception()
        write = functools.partial(self.logger.log, level, msg, *args, stacklevel=2, **kwargs)
        if (pool := callback_pool()).outside_hub:
            pool.submit(write)
        else:
            write()


log = _Log(logging.getLogger("holdfast_client"))


# A forked child keeps its parent's loop referenced: finalizing it would disturb the sockets that they share.
_loops: dict[int, asyncio.AbstractEventLoop] = {}
_tasks: set[asyncio.Task[Any]] = set()


def private_loop() -> asyncio.AbstractEventLoop:
    pid = os.getpid()
    if pid not in _loops:
        loop = asyncio.SelectorEventLoop(unpatched("selectors", "DefaultSelector")())
        if _loops.setdefault(pid, loop) is loop:
            start_native_thread("holdfast", loop.run_forever)
        else:
            loop.close()
    return _loops[pid]


class DedicatedLoop(asyncio.SelectorEventLoop):
    """An event loop that its thread runs for one operation at a time, with few system calls."""

    _open: ClassVar[set["DedicatedLoop"]] = set()
    """Like `_loops`, keeps a forked child from finalizing them."""

    def __init__(self) -> None:
        selector = unpatched("selectors", "DefaultSelector")()
        self._select, self._selected_at = selector.select, 0.0
        selector.select = self._select_sparingly
        super().__init__(selector)
        self._open.add(self)

    def _select_sparingly(self, timeout: float | None) -> Any:
        """asyncio polls between any two steps of a task, and each poll would hand the GIL to the busy handlers."""
        if timeout == 0 and monotonic() - self._selected_at < _POLL_INTERVAL_SECONDS:
            return []
        events = self._select(timeout)
        self._selected_at = monotonic()
        return events

    def dispose(self) -> None:
        self.run_until_complete(asyncio.sleep(0))  # lets closed connections release their sockets
        self.close()
        self._open.discard(self)


def spawn(work: Coro[T]) -> asyncio.Task[T]:
    task = asyncio.create_task(work)
    _tasks.add(task)
    task.add_done_callback(_tasks.discard)
    return task


async def wait_for(event: asyncio.Event, timeout: float) -> None:
    with suppress(TimeoutError):
        async with asyncio.timeout(timeout):
            await event.wait()


async def race(attempts: Iterator[Coro[T]], delay: float, discard: Callable[[T], object] = id) -> T:
    """Returns the first result. The next attempt starts after the delay, or when another has raised an `OSError`."""
    pending: set[asyncio.Task[T]] = set()
    try:
        winner = await _first_success(attempts, delay, pending)
        await _cancel(pending - {winner})
        pending.remove(winner)
        return winner.result()
    finally:
        for task in pending:  # includes the winner if the caller was cancelled
            task.add_done_callback(lambda task: task.cancelled() or task.exception() or discard(task.result()))
        await _cancel(pending)


async def _cancel(tasks: set[asyncio.Task[T]]) -> None:
    if running := [task for task in tasks if task.cancel()]:
        await asyncio.wait(running)


async def _first_success(attempts: Iterator[Coro[T]], delay: float, pending: set[asyncio.Task[T]]) -> asyncio.Task[T]:
    errors: list[OSError] = []
    while (attempt := next(attempts, None)) or pending:
        if attempt:
            pending.add(spawn(attempt))
        done, _ = await asyncio.wait(pending, timeout=delay, return_when=asyncio.FIRST_COMPLETED)
        if not done:  # a response may have arrived while this thread was waiting for the GIL
            done, _ = await asyncio.wait(pending, timeout=0.01, return_when=asyncio.FIRST_COMPLETED)
        for task in done:
            try:
                task.result()
                return task
            except OSError as error:
                pending.remove(task)
                errors.append(error)
    # A failed handshake explains more than the refusal of another address.
    raise max(errors, key=lambda error: isinstance(error, ssl.SSLError))


class Resource(ABC):
    """Something that must be closed, even if its caller was cancelled just before receiving it."""

    @abstractmethod
    async def close(self) -> None: ...

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *exc_info: object) -> None:
        await self.close()


R = TypeVar("R", bound=Resource)


class Opening(Coroutine[Any, Any, R]):
    """A coroutine whose result can also be used directly in `async with`."""

    def __init__(self, work: Coro[R]) -> None:
        self._work = work
        self._entered = False

    def send(self, value: Any) -> Any:
        return self._work.send(value)

    def throw(self, *error: Any) -> Any:
        return self._work.throw(*error)

    def close(self) -> None:
        self._work.close()

    def __await__(self) -> Generator[Any, None, R]:
        return self._work.__await__()

    async def __aenter__(self) -> R:
        if self._entered:
            raise RuntimeError("this object can be entered once; repeat the call: `async with holdfast.lock(name):`")
        self._entered = True
        self._resource = await self._work
        return await self._resource.__aenter__()

    async def __aexit__(self, *exc_info: object) -> None:
        await self._resource.__aexit__(*exc_info)


class Call(Generic[T]):
    """A task on another thread's loop. Unless that loop closes, it starts, and `promise` completes when it ends."""

    def __init__(self, loop: asyncio.AbstractEventLoop, work: Coro[T]) -> None:
        self.promise: Promise[T] = Promise()
        self._loop = loop
        if not _schedule(loop, lambda: self._start(work)):
            work.close()

    def _start(self, work: Coro[T]) -> None:
        self._task = spawn(work)
        self._task.add_done_callback(lambda task: self.promise.complete(task.result))

    @property
    def interrupted(self) -> bool:
        """Whether the task has ended because of a request to cancel it."""
        return self._task.cancelled() and self._task.cancelling() > 0

    def cancel(self) -> None:
        _schedule(self._loop, lambda: self._loop.call_soon(self._task.cancel))

    def abandon(self) -> None:
        self.cancel()
        self.promise.when_done(self._close_result)

    def _close_result(self) -> None:
        if not self.promise.failed() and isinstance(result := self.promise.result(), Resource):
            Call(self._loop, result.close())


def _schedule(loop: asyncio.AbstractEventLoop, callback: Callable[[], object]) -> bool:
    """Returns False if the loop is closed."""
    try:
        loop.call_soon_threadsafe(callback)
    except RuntimeError:
        return False
    return True


def completion(promise: Promise[T]) -> asyncio.Future[None]:
    """Returns a future of the running loop that completes with the promise, whatever its outcome."""
    loop = asyncio.get_running_loop()
    future: asyncio.Future[None] = loop.create_future()
    promise.when_done(lambda: _schedule(loop, lambda: None if future.done() else future.set_result(None)))
    return future


async def in_pool(work: Callable[[], T]) -> T:
    promise = callback_pool().submit(work)
    await completion(promise)
    return promise.result()


def block(work: Coro[T]) -> T:
    callback_pool().adopt_hub()
    call = Call(private_loop(), work)
    try:
        return call.promise.wait()
    except BaseException:
        call.abandon()
        raise


def on_private_loop(function: Callable[P, Coro[T]]) -> Callable[P, Coro[T]]:
    @functools.wraps(function)
    async def wrapper(*args: P.args, **kwargs: P.kwargs) -> T:
        if asyncio.get_running_loop() is private_loop():
            return await function(*args, **kwargs)
        callback_pool().adopt_hub()
        call = Call(private_loop(), function(*args, **kwargs))
        try:
            await completion(call.promise)
        except asyncio.CancelledError:
            call.abandon()
            raise
        return call.promise.result()

    return wrapper
