"""Runs the application's handlers and listeners for the private loop."""

import asyncio
import concurrent.futures
import contextvars
import inspect
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable
from contextlib import AbstractContextManager, nullcontext, suppress
from typing import Any, Generic

from ._runtime import Call, P, T, completion, log, private_loop
from ._threads import callback_pool

LOOP_CHECK_SECONDS = 1
"""An event loop does not announce that it closes."""


class InterruptedCallbackError(Exception):
    """A callback was cancelled, or its event loop was closed. The callback itself did not fail."""


class Callback(ABC, Generic[T]):
    """A function of the application, bound to the place where it runs."""

    @property
    def orphaned(self) -> bool:
        """Whether it can never run again."""
        return False

    @abstractmethod
    async def run(self, argument: T, scope: AbstractContextManager[object]) -> None:
        """Calls the function within the scope. Even if this is cancelled, returns only when the function has ended."""

    async def __call__(self, argument: T) -> None:
        await self.run(argument, nullcontext())


class ThreadCallback(Callback[T]):
    def __init__(self, function: Callable[[Any], object], wrap: Callable[[T], object] = lambda each: each) -> None:
        if not callable(function) or inspect.iscoroutinefunction(function):
            raise TypeError(f"expected a blocking function, not {function!r}; async functions need AsyncHoldfast")
        _reject_generator(function)
        self._function, self._wrap = function, wrap

    async def run(self, argument: T, scope: AbstractContextManager[object]) -> None:
        promise = callback_pool().submit(lambda: self._invoke(argument, scope))
        while not promise.done():
            with suppress(asyncio.CancelledError):
                await completion(promise)
        promise.result()

    def _invoke(self, argument: T, scope: AbstractContextManager[object]) -> None:
        with scope:
            try:
                result = self._function(self._wrap(argument))
            except (SystemExit, KeyboardInterrupt, StopIteration) as error:  # these would stop or hang the loop
                raise RuntimeError(f"{self._function!r} raised {error!r}") from error
            if inspect.isawaitable(result):
                raise TypeError(f"{self._function!r} returned an awaitable; async functions need AsyncHoldfast")
            _reject_unfinished(self._function, result)


class _LoopCallback(Callback[T]):
    def __init__(self, function: Callable[[T], Awaitable[object]]) -> None:
        if not callable(function):
            raise TypeError(f"expected an async function, not {function!r}")
        _reject_generator(function)
        self._function, self._loop = function, asyncio.get_running_loop()

    @property
    def orphaned(self) -> bool:
        return self._loop.is_closed()

    async def run(self, argument: T, scope: AbstractContextManager[object]) -> None:
        call = Call(self._loop, self._invoke(argument, scope))
        ended = completion(call.promise)
        while not call.promise.done() and not self.orphaned:
            try:
                await asyncio.wait([ended], timeout=LOOP_CHECK_SECONDS)
            except asyncio.CancelledError:
                call.cancel()
        if not call.promise.done() or call.interrupted:
            raise InterruptedCallbackError
        try:
            call.promise.result()
        except (SystemExit, KeyboardInterrupt) as error:  # the application's loop has raised it too
            raise RuntimeError(f"{self._function!r} raised {error!r}") from error

    async def _invoke(self, argument: T, scope: AbstractContextManager[object]) -> None:
        with scope:
            _reject_unfinished(self._function, await self._function(argument))


def on_current_loop(function: Callable[[T], Awaitable[object]]) -> Callback[T]:
    """Binds a coroutine function to the running loop, unless the blocking API has already bound it to threads."""
    return function if isinstance(function, Callback) else _LoopCallback(function)


def as_listener(function: Callable[P, object]) -> Callable[P, object]:
    """Returns a function that schedules the listener on the application's current loop, or else on a thread."""
    if not callable(function) or inspect.iscoroutinefunction(function):
        raise TypeError(f"a listener must be a plain function, not {function!r}")
    _reject_generator(function)
    loop, context = asyncio.get_running_loop(), contextvars.copy_context()

    def schedule(*args: P.args, **kwargs: P.kwargs) -> None:
        def invoke() -> None:
            try:
                _reject_deferred(function, function(*args, **kwargs))
            except Exception:
                log.warning("the listener %r failed", function, exc_info=True)

        try:
            if loop is private_loop():
                callback_pool().submit(invoke)
            else:
                loop.call_soon_threadsafe(invoke, context=context.copy())
        except RuntimeError as error:
            log.warning("cannot call the listener %r: %s", function, error)

    return schedule


def _reject_generator(function: object) -> None:
    if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
        raise TypeError(f"{function!r} is a generator, so calling it would not run its body; remove the yield")


def _reject_deferred(function: object, result: object) -> None:
    if inspect.isgenerator(result) or inspect.isasyncgen(result) or inspect.iscoroutine(result):
        raise TypeError(f"{function!r} returned {result!r} without running it; remove the yield, or add an await")


def _reject_unfinished(function: object, result: object) -> None:
    """Unlike a listener, a handler or a term's work must have ended when it returns."""
    _reject_deferred(function, result)
    if inspect.isawaitable(result) or isinstance(result, concurrent.futures.Future | map):
        raise TypeError(f"{function!r} returned {result!r}, whose work may not have ended; wait for its result")
