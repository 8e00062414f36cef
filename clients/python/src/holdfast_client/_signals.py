"""Lets consumers finish their messages on SIGTERM."""

import asyncio
import os
import signal
import threading
import traceback
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from ._runtime import log, private_loop

_EXIT_SECONDS = 10
_WAKE_SECONDS = 1


class _Interception:
    """A handler of SIGTERM, which concurrent consumers share."""

    def __init__(self) -> None:
        self.stop = asyncio.Event()
        self.pid = os.getpid()
        self.consumers = 0
        self.received = False
        self.reached_main = False

    def __call__(self, *_: object) -> None:
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
        if self.pid != os.getpid():  # a child that a handler has forked
            signal.raise_signal(signal.SIGTERM)
        self.received = True
        private_loop().call_soon_threadsafe(self.stop.set)


_interceptions: dict[int, _Interception] = {}


@contextmanager
def sigterm_event(background_loop: asyncio.AbstractEventLoop | None = None) -> Iterator[asyncio.Event]:
    """Provides an event of the private loop that SIGTERM sets, unless the application handles that signal.

    A program may not notice that a task on `background_loop` has ended. If it continues, the signal is raised again.
    """
    on_main_thread = threading.current_thread() is threading.main_thread()
    interception, installed = _interceptions.get(os.getpid()), signal.getsignal(signal.SIGTERM)
    if not interception and on_main_thread and (installed == signal.SIG_DFL or isinstance(installed, _Interception)):
        interception = _interceptions[os.getpid()] = _Interception()
        signal.signal(signal.SIGTERM, interception)
    if interception and on_main_thread:
        yield from _intercept(interception, background_loop)
    else:
        yield interception.stop if interception else asyncio.Event()


def _intercept(
    interception: _Interception, background_loop: asyncio.AbstractEventLoop | None
) -> Iterator[asyncio.Event]:
    interception.consumers += 1
    if interception.consumers == 1:
        _wake_event_loop(interception)
    try:
        yield interception.stop
    finally:
        interception.consumers -= 1
        interception.reached_main |= interception.received and not background_loop
        if not interception.consumers:
            del _interceptions[interception.pid]
            if signal.getsignal(signal.SIGTERM) is interception:
                signal.signal(signal.SIGTERM, signal.SIG_DFL)
            if background_loop and interception.received and not interception.reached_main:
                background_loop.call_later(_EXIT_SECONDS, _raise_again)


def _wake_event_loop(interception: _Interception) -> None:
    """Python runs a signal handler only when the main thread wakes up, which an idle event loop may never do."""
    if interception.consumers:
        with suppress(RuntimeError):  # a blocking consumer has no event loop
            asyncio.get_running_loop().call_later(_WAKE_SECONDS, _wake_event_loop, interception)


def _raise_again() -> None:
    log.warning("the consumers have stopped, but the program continues; raising SIGTERM again")
    signal.raise_signal(signal.SIGTERM)


def in_main_task() -> bool:
    """Returns whether `asyncio.run` or `run_until_complete` runs the current task. asyncio has no API for this."""
    task = asyncio.current_task()
    return any(
        frame.f_globals.get("__name__") in ("asyncio.runners", "asyncio.base_events")
        and any(value is task for value in frame.f_locals.values())
        for frame, _ in traceback.walk_stack(None)
    )
