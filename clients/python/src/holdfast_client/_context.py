"""The state that the handles of one client share."""

import asyncio
import math
import os
import re
import socket
from abc import abstractmethod
from collections.abc import AsyncGenerator, Awaitable, Callable, Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from time import monotonic
from typing import Any
from weakref import WeakValueDictionary, finalize

from ._breaker import CacheBreaker
from ._callbacks import LOOP_CHECK_SECONDS, Callback
from ._config import Config
from ._copy_lease import CopyLease
from ._errors import OUTAGES, ClosedError, HoldfastError, OutcomeUnknownError, closed_error
from ._fill_polls import FillPolls
from ._http import Response
from ._runtime import Call, Resource, T, log, on_private_loop, private_loop, spawn, wait_for
from ._session import RETRY_SECONDS, Session
from ._shared_reads import SharedReads
from ._transport import Lane, Request, Transport
from ._values import Content, Duration, Json, encode, members, seconds

CLOSE_SECONDS = 10
FAREWELL_SECONDS = 4
"""Long enough for a leader election, and short enough not to hold up a shutdown when the cluster is gone."""

WATCH_SECONDS = 10
_PAGE_MAX = 50  # the largest page that every list supports

_invocation: ContextVar[object] = ContextVar("holdfast_invocation", default=None)
"""Identifies the call of a handler, or of a term's work, from which the client is being used."""


class Process:
    """A client's connections, session and activities in one process."""

    def __init__(self, config: Config) -> None:
        self.transport = Transport(config)
        self.caches = CacheBreaker(self.transport)
        self.copy_lease = CopyLease(self.transport)
        self.shared_reads = SharedReads()
        self.fill_polls = FillPolls()
        self.activities: set[Activity] = set()
        self.member_turns: WeakValueDictionary[str, asyncio.Lock] = WeakValueDictionary()
        self.refuses_grants = False
        self.closing: asyncio.Task[None] | None = None
        self._config = config
        self._session: Session | None = None
        self._opening: asyncio.Task[None] | None = None

    async def session(self) -> Session:
        while not self.refuses_grants:
            if self._session and self._session.alive:
                return self._session
            if not self._opening or self._opening.done():
                self._opening = spawn(self._open())
                self._opening.add_done_callback(asyncio.Task.exception)  # all callers may have left
            await asyncio.shield(self._opening)
        raise closed_error()

    async def _open(self) -> None:
        config, sent = self._config, monotonic()
        metadata = {"host": socket.gethostname(), "pid": str(os.getpid())}
        body = members(
            name=config.session_name, ttl=config.session_ttl, lock_delay=config.lock_delay, metadata=metadata
        )
        opened = await self.transport.json(Request("POST", "sessions", body, lane=Lane.POLL))
        if not self.refuses_grants:
            self._session = Session(self.transport, opened, sent)

    async def close(self, timeout: float, caller: object) -> None:
        self.closing = self.closing or spawn(self._close(timeout))
        if any(activity._is_caller() for activity in self.activities):
            return
        while not self.closing.done():
            claims = self._session.claims.values() if self._session else ()
            if claims and self.refuses_grants and all(caller in each.entrants and not each.released for each in claims):
                return
            await asyncio.wait([self.closing], timeout=0.01)
        self.closing.result()

    async def _close(self, timeout: float) -> None:
        deadline = monotonic() + timeout
        await asyncio.gather(*[activity._begin_stop(timeout) for activity in self.activities])
        self.refuses_grants = True
        if session := self._session:
            for claim in session.claims.values():
                claim.changed.set()
            while any(claim.token for claim in session.claims.values()) and monotonic() < deadline:
                await asyncio.sleep(0.01)
            in_use = [claim.name for claim in session.claims.values() if claim.token and not claim.released]
            was_alive = session.alive
            session.end("the client was closed")
            if in_use:
                log.warning("closed while holding %s, which will be released when the session expires", in_use)
            elif was_alive:
                with suppress(HoldfastError):
                    await session.send(
                        Request("DELETE", f"sessions/{session.id}", timeout=FAREWELL_SECONDS, lane=Lane.POLL)
                    )
        await self.copy_lease.close()
        self.transport.close()
        self.caches.close()

    async def close_unreferenced(self) -> None:
        """Closes a client that the application has dropped, as soon as its grants are released."""
        if self._session:
            log.warning("a client with a session was never closed; create one client per process, and close it")
            while self._session.claims:
                await asyncio.sleep(1)
        await self._close(0)


def _on_unreferenced(processes: dict[int, Process]) -> None:
    if (process := processes.pop(os.getpid(), None)) and not process.closing:
        Call(private_loop(), process.close_unreferenced())
    _inherited.extend(processes.values())


_inherited: list[Process] = []
"""Keeps the state of a parent process referenced: finalizing it would disturb the sockets that they share."""


class Context:
    def __init__(self, config: Config) -> None:
        self.config = config
        self._processes: dict[int, Process] = {}
        finalize(self, _on_unreferenced, self._processes).atexit = False  # type: ignore[misc]

    @property
    def process(self) -> Process:
        """A forked child starts afresh, and leaves its parent's state untouched."""
        pid = os.getpid()
        return self._processes.get(pid) or self._processes.setdefault(pid, Process(self.config))

    def encode(self, value: object) -> Content:
        """Runs the application's serializer, so a value must be encoded before it reaches the private loop."""
        return encode(value, self.config.serializer)

    @on_private_loop
    async def json(self, request: Request) -> Json:
        return await self.process.transport.json(request)

    @on_private_loop
    async def send(self, request: Request) -> Response:
        return await self.process.transport.send(request)

    async def create(self, path: str, settings: Json) -> bool:
        """Returns once a subscription gets all further publications."""
        headers = {"If-None-Match": "*", "Prefer": "declare"}
        created, deadline = False, monotonic() + self.config.timeout
        while True:
            response = await self.send(Request("PUT", path, settings, headers=headers, accept=("version-differs",)))
            created |= response.status == 201
            if not (log_warnings(path, response.json()).get("pendingShards") and "topic" in settings):
                return created
            if monotonic() >= deadline:
                raise OutcomeUnknownError(f"{path} was defined, but its data group is unavailable", "outcome-unknown")
            await asyncio.sleep(RETRY_SECONDS)

    async def define(self, request: Request) -> Json:
        return log_warnings(request.path, await self.json(request))

    async def rows(self, path: str, limit: int | None = None, **options: object) -> list[Json]:
        """Returns the items of all pages, up to `limit`."""
        query = members(**options)
        rows: list[Json] = []
        while True:
            if limit is not None:
                query = query | {"limit": min(_PAGE_MAX, limit - len(rows))}
            page = await self.json(Request("GET", path, query=query))
            rows += page[path.rpartition("/")[2]]
            for gap in filter(page.get, ("missingNodes", "unavailable", "unavailableGroups")):
                log.warning("the list %s is incomplete; %s: %s", path, gap, page[gap])
            if not page.get("cursor") or len(rows) == limit:
                return rows
            query = query | {"cursor": page["cursor"]}

    def consumer_name(self) -> str:
        return re.sub("[^ -~]", "_", f"{os.getpid()}@{socket.gethostname()}:{self.config.session_name}")[:128]

    async def watch(
        self, path: str, position: str, parse: Callable[[Json], Awaitable[T]], **query: str
    ) -> AsyncGenerator[T, None]:
        response = await self.json(Request("GET", path, query=query))
        state, after = await parse(response), response[position]
        yield state
        while True:
            poll = {**query, "after": after, "wait": f"{WATCH_SECONDS}s"}
            try:
                response = await self.json(Request("GET", path, query=poll, wait=WATCH_SECONDS, lane=Lane.POLL))
                previous, state, after = state, await parse(response), response[position]
            except ClosedError:
                return
            except HoldfastError as error:
                if not isinstance(error, OUTAGES) and error.status != 429:
                    raise
                log.warning("the watch of %s is waiting for the cluster: %s", path, error)
                await asyncio.sleep(1)
                continue
            if state != previous:
                yield state


class Activity(Resource):
    """Background work that ends when it, its client or the event loop of its callback is closed."""

    def __init__(self, context: Context, callback: Callback[Any] | None = None) -> None:
        self._context = context
        self._process = context.process
        self._stopping: asyncio.Task[None] | None = None
        self._stopped = asyncio.Event()
        self._stop_deadline = math.inf
        self._invocations: set[object] = set()
        if self._process.closing:
            raise closed_error()
        self._process.activities.add(self)
        if callback:
            spawn(self._stop_when_orphaned(callback))

    @on_private_loop
    async def close(self, timeout: Duration = CLOSE_SECONDS) -> None:
        """Stops, and waits up to `timeout` for work in progress. If that work is the caller, returns at once."""
        if self._process is self._context.process:
            stopping = self._begin_stop(seconds("timeout", timeout))
            if not self._is_caller():
                await asyncio.shield(stopping)

    @on_private_loop
    async def wait_closed(self) -> None:
        await self._stopped.wait()

    @contextmanager
    def _invoking(self) -> Iterator[None]:
        """Encloses a callback, which has its own context."""
        _invocation.set(invocation := object())
        self._invocations.add(invocation)
        try:
            yield
        finally:
            self._invocations.discard(invocation)

    def _is_caller(self) -> bool:
        return _invocation.get() in self._invocations

    async def _stop_when_orphaned(self, callback: Callback[Any]) -> None:
        while not self._stopping:
            if callback.orphaned:
                log.warning("stopping an %s, because its event loop is closed; close it first", type(self).__name__)
                self._begin_stop()
            await wait_for(self._stopped, LOOP_CHECK_SECONDS)

    def _begin_stop(self, timeout: float = CLOSE_SECONDS) -> asyncio.Task[None]:
        if self._stop_deadline == math.inf:  # a later call can limit an unlimited wait
            self._stop_deadline = monotonic() + timeout
        if not self._stopping:
            self._stopping = spawn(self._stop())
            self._stopping.add_done_callback(lambda _: self._process.activities.discard(self))
            self._stopping.add_done_callback(lambda _: self._stopped.set())
        return self._stopping

    def _time_to_stop(self) -> float:
        return self._stop_deadline - monotonic()

    @abstractmethod
    async def _stop(self) -> None: ...


def log_warnings(path: str, definition: Json) -> Json:
    """Logs the server's warnings about a definition, such as a pattern that cannot match, and returns it."""
    for warning in definition.get("warnings", ()):
        log.warning("%s: %s", path, warning)
    return definition
