"""Threads and their synchronization, with or without gevent.

gevent replaces threads with greenlets. The client's own work still needs native threads: an event loop in a greenlet
would count as the application's, and a blocking call would stop the keepalives. Callbacks, in contrast, must remain
greenlets, because they use the application's sockets.
"""

import contextvars
import functools
import os
import sys
import threading
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from importlib import import_module
from typing import Any, Generic, TypeVar

T = TypeVar("T")


def _gevent() -> Any:
    """Returns the module gevent if it has replaced threads, and otherwise None."""
    monkey = sys.modules.get("gevent.monkey")
    return sys.modules["gevent"] if monkey and monkey.is_module_patched("threading") else None


def uses_gevent() -> bool:
    return bool(_gevent())


def unpatched(module: str, name: str) -> Any:
    if gevent := _gevent():
        return gevent.monkey.get_original(module, name)
    return getattr(import_module(module), name)


def start_native_thread(name: str, work: Callable[[], object]) -> None:
    if not (gevent := _gevent()):
        threading.Thread(target=work, name=name, daemon=True).start()
        return

    def run() -> None:
        try:
            work()
        finally:
            gevent.get_hub().destroy(destroy_loop=True)  # patched sockets create a hub for each thread

    unpatched("_thread", "start_new_thread")(run, ())


class Wakeup:
    """Wakes one native thread. A notification that precedes the wait is retained."""

    def __init__(self) -> None:
        self._lock = unpatched("_thread", "allocate_lock")()
        self._lock.acquire()

    def notify(self) -> None:
        with suppress(RuntimeError):  # already notified
            self._lock.release()

    def wait(self, timeout: float | None = None) -> None:
        self._lock.acquire(timeout=-1 if timeout is None else min(max(timeout, 0), threading.TIMEOUT_MAX))


class Cancellation(threading.Event):
    """An event that native threads may set. That of gevent could then wake a greenlet that no longer waits for it."""

    _requested = False

    def set(self) -> None:
        self._requested = True
        if (pool := callback_pool()).outside_hub:
            pool.submit(super().set)
        else:
            super().set()

    def clear(self) -> None:
        self._requested = False
        super().clear()

    def is_set(self) -> bool:
        return self._requested

    def wait(self, timeout: float | None = None) -> bool:
        return self._requested or super().wait(timeout) or self._requested


class Promise(Generic[T]):
    """A result that passes between threads. Unlike a `Future`, it has no lock that gevent or a fork could break."""

    def __init__(self) -> None:
        self._outcomes: list[tuple[Any, BaseException | None]] = []
        self._callbacks: deque[Callable[[], object]] = deque()

    def complete(self, compute: Callable[[], T]) -> None:
        """Stores what the function returns or raises. Only the first outcome counts."""
        try:
            self._outcomes.append((compute(), None))
        except BaseException as error:
            self._outcomes.append((None, error))
        self._run_callbacks()

    def done(self) -> bool:
        return bool(self._outcomes)

    def failed(self) -> bool:
        return self._outcomes[0][1] is not None

    def result(self) -> T:
        value: T
        value, error = self._outcomes[0]
        if error is not None:
            raise error
        return value

    def when_done(self, callback: Callable[[], object]) -> None:
        """Calls the function once, on any thread. It must neither block nor raise."""
        self._callbacks.append(callback)
        if self.done():
            self._run_callbacks()

    def _run_callbacks(self) -> None:
        with suppress(IndexError):  # another thread took the last one
            while self._callbacks:
                self._callbacks.popleft()()

    def wait(self, timeout: float | None = None) -> T:
        """Blocks the current thread or greenlet until the result is available."""
        if gevent := _gevent():
            loop, event = gevent.get_hub().loop, import_module("gevent.event").Event()
            with loop.async_() as watcher:
                watcher.start(lambda: None)  # a hub without watchers reports a deadlock
                self.when_done(lambda: loop.ptr and loop.run_callback_threadsafe(event.set))
                event.wait(timeout)
        else:
            wakeup = Wakeup()
            self.when_done(wakeup.notify)
            wakeup.wait(timeout)
        if not self.done():
            raise TimeoutError
        return self.result()


class CallbackPool:
    """Runs blocking functions. It has no size limit, works after the main thread has ended, and never delays exit."""

    def __init__(self) -> None:
        self._pid = os.getpid()
        self._jobs: deque[Callable[[], None]] = deque()
        self._idle: deque[Wakeup] = deque()
        self._hub_watcher: Any = None
        self._hub_thread = 0

    @property
    def outside_hub(self) -> bool:
        """Whether the application uses gevent, and its greenlets run on another thread than the current one."""
        return bool(self._hub_watcher) and threading.get_native_id() != self._hub_thread

    def adopt_hub(self) -> None:
        """Switches to greenlets if this is the main thread of a gevent application."""
        if not self._hub_watcher and (gevent := _gevent()) and gevent.get_hub().main_hub:
            watcher = gevent.get_hub().loop.async_()
            watcher.start(self._spawn_greenlets)
            self._hub_thread, self._hub_watcher = threading.get_native_id(), watcher

    def submit(self, work: Callable[[], T]) -> Promise[T]:
        """Runs the function with its own, empty set of context variables."""
        promise: Promise[T] = Promise()
        self._jobs.append(functools.partial(contextvars.Context().run, promise.complete, work))
        if self._hub_watcher:
            self._hub_watcher.send()
            return promise
        try:
            self._idle.pop().notify()
        except IndexError:
            start_native_thread("holdfast-worker", self._work)
        return promise

    def _spawn_greenlets(self) -> None:
        while self._jobs and self._pid == os.getpid():
            _gevent().spawn(self._jobs.popleft())

    def _work(self) -> None:
        wakeup = Wakeup()
        while True:
            with suppress(IndexError):  # a greenlet took the job
                self._jobs.popleft()()
            self._idle.append(wakeup)
            wakeup.wait()


_pools: dict[int, CallbackPool] = {}


def callback_pool() -> CallbackPool:
    pid = os.getpid()
    return _pools.get(pid) or _pools.setdefault(pid, CallbackPool())


def submit_native(work: Callable[[], T]) -> Promise[T]:
    """Runs a blocking function of the client itself. Under gevent, the pool would make it wait for the application."""
    if not _gevent():
        return callback_pool().submit(work)
    promise: Promise[T] = Promise()
    start_native_thread("holdfast-worker", lambda: promise.complete(work))
    return promise
