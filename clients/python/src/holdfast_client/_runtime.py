"""The private event loop on which all clients of a process work, so that user code cannot delay keepalives."""

import asyncio
import functools
import logging
import os
import queue
import threading
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Coroutine, Generator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from inspect import isawaitable, iscoroutinefunction
from typing import Any, Generic, ParamSpec, Self, TypeAlias, TypeVar

T = TypeVar("T")
P = ParamSpec("P")
Coro: TypeAlias = Coroutine[Any, Any, T]

log = logging.getLogger("holdfast_client")


class _DaemonPool(ThreadPoolExecutor):
    """Unlike its base class, has no size limit, works after the main thread has ended, and never delays the exit."""

    def __init__(self) -> None:
        super().__init__()
        self._jobs: queue.SimpleQueue[tuple[Future[Any], Callable[[], Any]]] = queue.SimpleQueue()
        self._idle = threading.Semaphore(0)

    def submit(self, fn: Callable[P, T], /, *args: P.args, **kwargs: P.kwargs) -> Future[T]:
        future: Future[T] = Future()
        future.set_running_or_notify_cancel()
        if not self._idle.acquire(blocking=False):
            threading.Thread(target=self._work, name="holdfast-worker", daemon=True).start()
        self._jobs.put((future, functools.partial(fn, *args, **kwargs)))
        return future

    def _work(self) -> None:
        while True:
            _complete(*self._jobs.get())
            self._idle.release()


def _complete(future: Future[T], result: Callable[[], T]) -> None:
    try:
        future.set_result(result())
    except BaseException as error:
        future.set_exception(error)


# A forked child keeps its parent's loop referenced: finalizing it would disturb the sockets that they share.
_loops: dict[int, asyncio.AbstractEventLoop] = {}
_tasks: set[asyncio.Task[Any]] = set()


def private_loop() -> asyncio.AbstractEventLoop:
    pid = os.getpid()
    if pid not in _loops:
        loop = asyncio.SelectorEventLoop()
        loop.set_default_executor(_DaemonPool())
        if _loops.setdefault(pid, loop) is loop:
            threading.Thread(target=loop.run_forever, name="holdfast", daemon=True).start()
        else:
            loop.close()
    return _loops[pid]


def spawn(work: Coro[T]) -> asyncio.Task[T]:
    task = asyncio.create_task(work)
    _tasks.add(task)
    task.add_done_callback(_tasks.discard)
    return task


async def wait_for(event: asyncio.Event, timeout: float) -> None:
    with suppress(TimeoutError):
        async with asyncio.timeout(timeout):
            await event.wait()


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

    def send(self, value: Any) -> Any:
        return self._work.send(value)

    def throw(self, *error: Any) -> Any:
        return self._work.throw(*error)

    def close(self) -> None:
        self._work.close()

    def __await__(self) -> Generator[Any, None, R]:
        return self._work.__await__()

    async def __aenter__(self) -> R:
        self._resource = await self._work
        return await self._resource.__aenter__()

    async def __aexit__(self, *exc_info: object) -> None:
        await self._resource.__aexit__(*exc_info)


class Call(Generic[T]):
    """A task on another thread's loop. It always starts, and `future` completes only when it has ended."""

    def __init__(self, loop: asyncio.AbstractEventLoop, work: Coro[T]) -> None:
        self.future: Future[T] = Future()
        self.future.set_running_or_notify_cancel()
        self._loop = loop
        loop.call_soon_threadsafe(self._start, work)

    def _start(self, work: Coro[T]) -> None:
        self._task = spawn(work)
        self._task.add_done_callback(lambda task: _complete(self.future, task.result))

    def cancel(self) -> None:
        self._loop.call_soon_threadsafe(lambda: self._loop.call_soon(self._task.cancel))

    def abandon(self) -> None:
        self.cancel()
        self.future.add_done_callback(self._close_result)

    def _close_result(self, future: Future[T]) -> None:
        if not future.exception() and isinstance(result := future.result(), Resource):
            Call(self._loop, result.close())


def block(work: Coro[T]) -> T:
    call = Call(private_loop(), work)
    try:
        return call.future.result()
    except BaseException:
        call.abandon()
        raise


def on_private_loop(function: Callable[P, Coro[T]]) -> Callable[P, Coro[T]]:
    @functools.wraps(function)
    async def wrapper(*args: P.args, **kwargs: P.kwargs) -> T:
        if asyncio.get_running_loop() is private_loop():
            return await function(*args, **kwargs)
        call = Call(private_loop(), function(*args, **kwargs))
        try:
            return await asyncio.wrap_future(call.future)
        except asyncio.CancelledError:
            call.abandon()
            raise

    return wrapper


async def _await_end(future: asyncio.Future[Any], cancel: Callable[[], object]) -> None:
    """Passes a cancellation on to user code, but returns only when that code has ended."""
    while not future.done():
        try:
            await asyncio.wait([future])
        except asyncio.CancelledError:
            cancel()
    future.result()


def on_current_loop(callback: Callable[[T], Awaitable[object]]) -> Callable[[T], Coro[None]]:
    """Adapts a user's coroutine function for calls from the private loop."""
    if not callable(callback):
        raise TypeError(f"expected an async function, not {callback!r}")
    loop = asyncio.get_running_loop()

    async def invoke(argument: T) -> None:
        await callback(argument)

    async def wrapper(argument: T) -> None:
        call = Call(loop, invoke(argument))
        await _await_end(asyncio.wrap_future(call.future), call.cancel)

    return invoke if loop is private_loop() else wrapper


def on_thread(callback: Callable[[T], object]) -> Callable[[T], Coro[None]]:
    """Adapts a user's blocking function for calls from the private loop."""
    if not callable(callback) or iscoroutinefunction(callback):
        raise TypeError(f"expected a blocking function, not {callback!r}; async functions need AsyncHoldfast")

    def invoke(argument: T) -> None:
        try:
            result = callback(argument)
        except (SystemExit, KeyboardInterrupt, StopIteration) as error:  # these would stop or hang the loop
            raise RuntimeError(f"{callback!r} raised {error!r}") from error
        if isawaitable(result):
            raise TypeError(f"{callback!r} returned an awaitable; async functions need AsyncHoldfast")

    async def wrapper(argument: T) -> None:
        await _await_end(private_loop().run_in_executor(None, invoke, argument), lambda: None)

    return wrapper


def as_listener(callback: Callable[P, object]) -> Callable[P, object]:
    """Returns a function that schedules the callback on the user's current loop, or else on a thread."""
    loop = asyncio.get_running_loop()

    def schedule(*args: P.args, **kwargs: P.kwargs) -> None:
        call = functools.partial(callback, *args, **kwargs)
        if loop is private_loop():
            loop.call_soon_threadsafe(loop.run_in_executor, None, call)
        else:
            loop.call_soon_threadsafe(call)

    if not callable(callback) or iscoroutinefunction(callback):
        raise TypeError(f"a listener must be a plain function, not {callback!r}")
    return schedule
